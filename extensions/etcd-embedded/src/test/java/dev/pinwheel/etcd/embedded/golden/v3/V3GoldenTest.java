package dev.pinwheel.etcd.embedded.golden.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.embedded.golden.JsonValues;
import dev.pinwheel.etcd.testing.Sampled;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the embedded cluster's v3 responses with responses recorded from real etcd. Scenarios run in parallel,
 * because they spend most of their time waiting to confirm that no more messages arrive.
 */
final class V3GoldenTest {
    private static final String WITH_PROGRESS_REPORTS = "watch-progress-notify.json";

    private final ExecutorService executor = Executors.newFixedThreadPool(12);

    @TestFactory
    @Tag(Sampled.TAG)
    Stream<DynamicTest> everyScenario_isAnsweredLikeByEtcd36() throws Exception {
        return tests("3.6");
    }

    @TestFactory
    @Tag("full")
    Stream<DynamicTest> everyScenario_isAnsweredLikeByEtcd34() throws Exception {
        return tests("3.4");
    }

    @TestFactory
    @Tag("full")
    Stream<DynamicTest> everyScenario_isAnsweredLikeByEtcd35() throws Exception {
        return tests("3.5");
    }

    @TestFactory
    @Tag("full")
    Stream<DynamicTest> everyScenario_isAnsweredLikeByEtcd37() throws Exception {
        return tests("3.7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
    @Tag("real-time") // Each step must finish before the next progress notification.
    void progressReports_areLikeThoseOfEtcd(String version) throws Exception {
        Path file = folder().resolve(WITH_PROGRESS_REPORTS);

        assertThat(replay(Schema.read(), file, version, Duration.ofMillis(500))).isEmpty();
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    /** Runs the scenarios in parallel, each on its own cluster. */
    private Stream<DynamicTest> tests(String version) throws Exception {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder())) {
            files = all.filter(file -> !file.endsWith(WITH_PROGRESS_REPORTS))
                    .sorted()
                    .toList();
        }
        assertThat(files).hasSizeGreaterThan(50);
        Schema schema = Schema.read();
        List<DynamicTest> tests = new ArrayList<>();
        for (Path file : Sampled.rows(files)) {
            Future<List<String>> differences = executor.submit(() -> replay(schema, file, version, Duration.ofDays(1)));
            tests.add(DynamicTest.dynamicTest(
                    file.getFileName().toString(),
                    () -> assertThat(differences.get()).isEmpty()));
        }
        return tests.stream();
    }

    private static Path folder() throws URISyntaxException {
        URL folder = Objects.requireNonNull(V3GoldenTest.class.getResource("/golden-v3"), "no goldens");
        return Path.of(folder.toURI());
    }

    private static List<String> replay(Schema schema, Path file, String version, Duration progressInterval)
            throws IOException {
        Map<String, Object> scenario = Player.map(JsonValues.parse(Files.readString(file)));
        List<String> differences = new ArrayList<>();
        SettableClock clock = new SettableClock();
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder()
                        .version(version)
                        .clock(clock)
                        .progressInterval(progressInterval)
                        .start();
                Player player = start(schema, etcd, clock, version, scenario.containsKey("fresh"))) {
            List<?> steps = (List<?>) scenario.get("steps");
            for (int number = 1; number <= steps.size(); number++) {
                Map<String, Object> step = Player.map(steps.get(number - 1));
                for (String difference : player.play(step)) {
                    differences.add("step " + number + " " + step + ": " + difference);
                }
            }
        }
        return differences;
    }

    /**
     * Creates the player. Unless the scenario needs a fresh server, first writes and compacts a few revisions, because
     * most scenarios were recorded on servers in that state.
     */
    private static Player start(Schema schema, EmbeddedEtcd etcd, SettableClock clock, String version, boolean isFresh)
            throws IOException {
        if (!isFresh) {
            try (Player before = new Player(schema, etcd, clock, version)) {
                before.play(Map.of("call", "KV/Put", "request", Map.of("key", "used")));
                before.play(Map.of("call", "KV/DeleteRange", "request", Map.of("key", "used")));
                before.play(Map.of("call", "KV/Compact", "request", Map.of("revision", 2L)));
            }
        }
        return new Player(schema, etcd, clock, version);
    }
}
