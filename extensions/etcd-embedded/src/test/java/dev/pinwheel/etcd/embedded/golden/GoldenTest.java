package dev.pinwheel.etcd.embedded.golden;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.SettableClock;
import dev.pinwheel.etcd.testing.Sampled;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** Compares the embedded cluster's v2 responses with responses recorded from real etcd. Scenarios run in parallel. */
final class GoldenTest {
    private final ExecutorService executor = Executors.newFixedThreadPool(8);

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @TestFactory
    @Tag(Sampled.TAG)
    Stream<DynamicTest> everyRecordedScenario_isAnsweredAlike() throws IOException, URISyntaxException {
        URL folder = Objects.requireNonNull(GoldenTest.class.getResource("/golden"), "no goldens");
        List<Path> files;
        try (Stream<Path> all = Files.list(Path.of(folder.toURI()))) {
            files = all.sorted().toList();
        }
        assertThat(files).hasSizeGreaterThan(70);
        List<DynamicTest> tests = new ArrayList<>();
        for (Path file : Sampled.rows(files)) {
            Future<?> replayed = executor.submit(() -> {
                replay(file);
                return file;
            });
            tests.add(DynamicTest.dynamicTest(file.getFileName().toString(), replayed::get));
        }
        return tests.stream();
    }

    private static void replay(Path file) throws IOException, InterruptedException {
        Map<String, Object> scenario = Player.map(JsonValues.parse(Files.readString(file)));
        Map<String, Object> needs = Player.map(scenario.getOrDefault("requires", Map.of()));
        int members = ((Long) needs.getOrDefault("members", 1L)).intValue();
        SettableClock clock = new SettableClock();
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder()
                        .version("3.4")
                        .members(members)
                        .clock(clock)
                        .start();
                Player player = new Player(etcd, clock)) {
            if (!needs.containsKey("fresh")) {
                player.prime();
            }
            player.begin();
            List<?> steps = (List<?>) scenario.get("steps");
            for (int number = 1; number <= steps.size(); number++) {
                Map<String, Object> step = Player.map(steps.get(number - 1));
                assertThat(player.play(step))
                        .as("step %d: %s", number, step.get("request"))
                        .isEmpty();
            }
        }
    }
}
