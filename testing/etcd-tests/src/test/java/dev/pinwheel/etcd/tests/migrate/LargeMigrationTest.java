package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the migration in docs/migration/v2-to-v3.md on real clusters, and measures its time and memory use. */
@Tag("real-etcd")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class LargeMigrationTest {
    private static final int KEYS = Integer.getInteger("pinwheel.migrate.keys", 100_000);
    private static final String[] OPTIONS = {"--enable-v2", "--heartbeat-interval=200", "--election-timeout=2000"};

    @TempDir
    Path dir;

    @Test
    void oneCluster_survivesFaults_andUpgrades() throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion("3.5", 3, OPTIONS)) {
            Map<String, String> expected = copyWithFaults(etcd, etcd);
            try (EtcdClient v3 = Clients.v3(etcd)) {
                v3.kv().put("/app/d0/k0", "from v3");
                expected.put("/app/d0/k0", "from v3");
            }
            assertThat(migrate(etcd, etcd, "--overwrite").expect(3)).contains("another program has changed keys");
            migrate(etcd, etcd, "--delete-source").expect(0);

            new Upgrade(etcd, dir).run();

            try (EtcdV2Client versions = Clients.v2(etcd)) {
                Awaitility.await()
                        .atMost(Program.LIMIT)
                        .until(() -> versions.version().cluster().startsWith("3.6"));
            }
            assertHas(etcd, expected);
        }
    }

    @Test
    void twoClusters_surviveFaults() throws Exception {
        try (RealEtcd source = RealEtcd.startVersion("3.5", 3, OPTIONS);
                RealEtcd target = RealEtcd.startVersion("3.6", 3, OPTIONS[1], OPTIONS[2])) {
            assertHas(target, copyWithFaults(source, target));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    void figures(int count) throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion("3.5", 1, "--enable-v2");
                EtcdV2Client v2 = Clients.v2(etcd)) {
            Writers.fill(v2, count);
            measure(count + " copy", migrate(etcd, etcd), "following: " + count + " keys copied");
            measure(count + " restart", migrate(etcd, etcd), "following: 0 keys copied");
            measure(count + " verify", migrate(etcd, etcd, "--verify"), count + " keys compared, 0 differences");
            measure(
                    count + " delete",
                    migrate(etcd, etcd, "--delete-source"),
                    count + " keys deleted from v2, 0 paths");
        }
    }

    /**
     * Migrates under write load while killing members and the migration itself. Returns the final v2 keys that have no
     * TTL.
     */
    private Map<String, String> copyWithFaults(RealEtcd source, RealEtcd target) throws Exception {
        Deque<Program> copies = new ArrayDeque<>();
        try (EtcdV2Client v2 = Clients.v2(source)) {
            Writers.fill(v2, KEYS);
            try (Writers writers = new Writers(v2.keys(), KEYS)) {
                // Kill the first run during its initial copy, and the second while it is following changes.
                copies.push(migrate(source, target));
                copies.element().awaitOutput(": [1-9]\\d* keys copied");
                copies.element().close();
                copies.push(migrate(source, target));
                copies.element().awaitOutput(": [1-9]\\d* keys copied");
                killAndRestart(0, source, target, writers);
                copies.element().awaitOutput("following: [^\n]*\n\\z");
                copies.element().close();
                copies.push(migrate(source, target));
                copies.element().awaitOutput("following");
                killAndRestart(1, source, target, writers);
                killAndRestart(2, source, target, writers);
            }
            copies.element().awaitCaughtUp();
            System.out.print(migrate(source, target, "--verify").expect(0));
            copies.element().stopWhenCaughtUp();
            Map<String, String> keys = new HashMap<>();
            Stream.of("/app", "/app/_hidden")
                    .forEach(root -> collect(
                            v2.keys()
                                    .get(root, GetOptions.recursive().withQuorum())
                                    .node(),
                            keys));
            return keys;
        } finally {
            copies.forEach(Program::close);
            while (!copies.isEmpty()) {
                System.out.println(copies.removeLast().output());
            }
        }
    }

    private void killAndRestart(int member, RealEtcd source, RealEtcd target, Writers writers) {
        List<RealEtcd> clusters = Stream.of(source, target).distinct().toList();
        clusters.forEach(etcd -> etcd.members().get(member).kill());
        writers.awaitMore(500);
        clusters.forEach(etcd -> new Upgrade(etcd, dir).restart(etcd.members().get(member)));
        writers.awaitMore(500);
    }

    private Program migrate(RealEtcd source, RealEtcd target, String... more) throws IOException {
        List<String> options = List.of(
                "--from=/app",
                "--hidden=/app/_hidden",
                "--skip-ttl",
                "--endpoints=" + String.join(",", source.endpoints()),
                "--to-endpoints=" + String.join(",", target.endpoints()));
        return Program.migrate(dir, options, more);
    }

    private static void collect(Node node, Map<String, String> keys) {
        node.nodes().forEach(child -> collect(child, keys));
        if (!node.dir() && node.expiration().isEmpty()) {
            keys.put(node.key(), node.value());
        }
    }

    /** Checks the v3 keys directly, without relying on the migration's own verification. */
    private static void assertHas(RealEtcd etcd, Map<String, String> expected) {
        try (EtcdClient v3 = Clients.v3(etcd)) {
            List<KeyValue> found = v3.kv().scan(Get.prefix("/app/")).stream().toList();
            assertThat(found.stream().filter(key -> !key.value().equals(expected.get(key.key()))))
                    .isEmpty();
            assertThat(found.size()).isEqualTo(expected.size()).isGreaterThanOrEqualTo(KEYS);
        }
    }

    /** Prints how long the program takes to output {@code text}. On Linux, also prints its peak resident memory. */
    private static void measure(String step, Program program, String text) throws IOException {
        long start = System.nanoTime();
        Path status = Path.of("/proc/" + program.process().pid() + "/status");
        AtomicReference<String> peak = new AtomicReference<>("");
        try (program) {
            Awaitility.await().atMost(Program.LIMIT).ignoreExceptions().until(() -> {
                if (Files.exists(status)) {
                    Files.readAllLines(status).stream()
                            .filter(line -> line.startsWith("VmHWM"))
                            .forEach(peak::set);
                }
                return !program.process().isAlive() || program.output().contains(text);
            });
            assertThat(program.output()).contains(text);
            System.out.printf("%s: %.1f s, %s%n", step, (System.nanoTime() - start) / 1e9, peak);
        }
    }
}
