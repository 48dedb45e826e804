package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks from-go.txt, which maps every exported name in Go's v2 client to its Pinwheel equivalents. */
class FromGoTest {
    private static final List<String> PACKAGES =
            List.of("", ".v2", ".v2.keys", ".v2.members", ".v2.auth", ".v2.stats", ".auth", ".spi");
    private static final Path RESOURCES = Path.of("src/test/resources");

    /** A Go name and its Pinwheel equivalents. The file's third column is a free-form note, which is ignored. */
    private record Row(String go, List<String> ours) {
        static Row parse(String line) {
            String[] cells = line.split("\\|", -1);
            assertThat(cells).as(line).hasSize(3);
            return new Row(cells[0].strip(), List.of(cells[1].strip().split(", ")));
        }
    }

    @Test
    void eachNameInGo_hasOneRow() throws IOException {
        assertThat(rows().map(Row::go))
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(RESOURCES.resolve("go-client-names.txt")));
    }

    @Test
    void eachNameInPinwheel_exists() throws IOException {
        assertThat(rows().flatMap(row -> row.ours().stream()).distinct())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(exists(name)).as(name).isTrue());
    }

    private static Stream<Row> rows() throws IOException {
        return lines().filter(line -> !line.isEmpty() && !line.startsWith("#")).map(Row::parse);
    }

    private static Stream<String> lines() throws IOException {
        return Files.readAllLines(RESOURCES.resolve("from-go.txt")).stream();
    }

    private static boolean exists(String name) {
        String[] parts = name.split("#", 2);
        Optional<Class<?>> type = PACKAGES.stream()
                .flatMap(where -> find("dev.pinwheel.etcd" + where + "." + parts[0].replace('.', '$')))
                .findFirst();
        return type.isPresent() && (parts.length == 1 || hasMember(type.get(), parts[1]));
    }

    private static Stream<Class<?>> find(String name) {
        try {
            return Stream.of(Class.forName(name));
        } catch (ClassNotFoundException elsewhere) {
            return Stream.empty();
        }
    }

    private static boolean hasMember(Class<?> type, String member) {
        return Arrays.stream(type.getMethods()).map(Method::getName).anyMatch(member::equals)
                || Arrays.stream(type.getFields()).map(Field::getName).anyMatch(member::equals);
    }
}
