package dev.pinwheel.etcd.benchmarks.driver;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FaultWorkloadTest {
    private static final String RESULT = "(get|put|cas|watch|lease|lock) \\d{16} \\d{16} [a-z]+ \\S+ \\S+ \\S+";

    @Test
    void eachWorker_printsItsResults_untilInterrupted() throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient other = EtcdClient.builder()
                        .endpoints(cluster.endpoints())
                        .transport("jetty")
                        .build()) {
            String endpoint = cluster.endpoints().get(0).toString();
            Thread driver = new Thread(() -> Bench.run(
                    new PrintStream(out, true, StandardCharsets.UTF_8),
                    new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
                    "--api",
                    "v3",
                    "--variant",
                    "okhttp",
                    "--endpoints",
                    endpoint));
            driver.start();
            await().until(() -> outcomes(out).contains("watch created"));
            other.kv().put("/w/feed/1", "value");
            // Allow extra time, because "lease renewed" is only logged after the lease has outlived its TTL.
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> outcomes(out)
                            .containsAll(Set.of(
                                    "get ok",
                                    "put ok",
                                    "cas ok",
                                    "watch event",
                                    "lease granted",
                                    "lease renewed",
                                    "lock held",
                                    "lock releasing",
                                    "lock released")));
            driver.interrupt();
            driver.join();
        }
        assertThat(lines(out)).allSatisfy(line -> assertThat(line).matches(RESULT));
    }

    private static List<String> lines(ByteArrayOutputStream out) {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static Set<String> outcomes(ByteArrayOutputStream out) {
        return lines(out).stream()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length == 7)
                .map(fields -> fields[0] + " " + fields[3])
                .collect(toSet());
    }
}
