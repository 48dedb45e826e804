package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests the parsing of user-supplied endpoints and watch positions. The inputs and expected results are in
 * {@code written-inputs.md}. The actual results are saved to {@code target/written-inputs.md}.
 */
class WrittenInputsTest {
    private static final Path EXPECTED = Path.of("src/test/resources/written-inputs.md");
    private static final Path ACTUAL = Path.of("target/written-inputs.md");

    @Test // F1
    void eachInput_isRead_orExplained() throws IOException {
        List<String> expected = Files.readAllLines(EXPECTED);

        List<String> actual =
                expected.stream().map(WrittenInputsTest::withResult).toList();

        Files.createDirectories(ACTUAL.toAbsolutePath().getParent());
        Files.write(ACTUAL, actual);
        assertThat(actual).hasSizeGreaterThan(60).isEqualTo(expected);
    }

    private static String withResult(String line) {
        String[] cells = line.split(" \\| ", -1);
        return switch (cells[0]) {
            case "| `endpoints`" -> row(cells, WrittenInputsTest::endpoints);
            case "| `WatchPosition.parse`" ->
                row(cells, text -> WatchPosition.parse(text).toString());
            default -> line;
        };
    }

    private static String row(String[] cells, Function<String, String> read) {
        String text = cells[1].substring(1, cells[1].length() - 1)
                .replace("\\uFEFF", "\uFEFF")
                .replace("\\u200B", "\u200B")
                .translateEscapes();
        String result;
        try {
            result = read.apply(text);
        } catch (IllegalArgumentException refused) {
            result = "refused: " + refused.getMessage();
        }
        return cells[0] + " | " + cells[1] + " | " + result + " |";
    }

    private static String endpoints(String text) {
        try (EtcdClient client = CoreClientProvider.newV3Builder(runtime())
                .transport(new ScriptedTransport())
                .random(ScriptedClients.inOrder())
                .endpoints(text)
                .build()) {
            return client.endpoints().stream().map(Object::toString).collect(Collectors.joining(", "));
        }
    }
}
