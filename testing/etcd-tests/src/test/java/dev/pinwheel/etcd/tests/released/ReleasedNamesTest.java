package dev.pinwheel.etcd.tests.released;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.rule.Rule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards, alerts and certifications that were written for a released version work with every later one. */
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

    /** Users pass these ids to {@code skip}, which refuses an unknown one. */
    @Test
    void rulesOfTheTck_keepTheirIds() throws IOException {
        assertHasReleasedLines(
                "tck-rules.txt", Stream.of(Rule.values()).map(Rule::id).collect(toCollection(LinkedHashSet::new)));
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
