package dev.pinwheel.etcd.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards and alerts that were written for a released version work with every later one. */
class ReleasedNamesTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");

    @Test
    void metersSpansAndAlerts_keepTheirNamesAndTags() throws IOException {
        assertHasReleasedLines("telemetry.txt", CurrentTelemetry.collect());
    }

    @Test
    void operations_keepTheirNames(@TempDir Path dir) throws Exception {
        assertHasReleasedLines("operations.txt", CurrentOperations.collect(dir));
    }

    /** Without this, a rename in all files of the project would change the lists along with the code. */
    @Test
    void listsOfReleasedNames_areUnchanged() throws IOException, NoSuchAlgorithmException {
        List<String> checksums = Files.readAllLines(RELEASED.resolve("SHA256SUMS"));
        assertThat(checksums).isNotEmpty();
        for (String line : checksums) {
            String[] sumAndFile = line.split(" +", 2);
            String text = Files.readString(Path.of("..", sumAndFile[1])).replace("\r\n", "\n");
            byte[] sum = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));

            assertThat(HexFormat.of().formatHex(sum))
                    .as(
                            "%s has changed, which only a release may do; restore it, and keep the old names",
                            sumAndFile[1])
                    .isEqualTo(sumAndFile[0]);
        }
    }

    /** Also writes the current lines to {@code target}, from where a release records them. */
    private static void assertHasReleasedLines(String file, Set<String> current) throws IOException {
        Files.write(Files.createDirectories(Path.of("target")).resolve(file), current);

        assertThat(Files.readAllLines(RELEASED.resolve(file)))
                .isNotEmpty()
                .filteredOn(line -> !current.contains(line))
                .as("released names that are gone; keep them beside the new ones")
                .isEmpty();
    }
}
