package dev.pinwheel.etcd.embedded.figures;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.command.EmbeddedEtcdCommand;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Measures and prints the embedded cluster's performance figures. See measuring.md for the command. */
@EnabledIfSystemProperty(
        named = "embedded.figures",
        matches = "true",
        disabledReason = "measures; run it alone with -Dembedded.figures=true")
class FiguresTest {
    // Leaves room for other open files within the usual file descriptor limit.
    private static final int WATCHES = 9_900;
    private static final int CLIENTS = 64;
    private static final Duration LOAD = Duration.ofSeconds(5);

    @Test
    void threeMembers_startQuickly() {
        start(200);
        long[] nanos = LongStream.range(0, 51).map(_ -> start(1)).sorted().toArray();
        long median = nanos[nanos.length / 2];
        print("three members start in " + median / 1_000 + " µs, the slowest of 51 in " + nanos[50] / 1_000 + " µs");
        assertThat(Duration.ofNanos(nanos[50])).isLessThan(Duration.ofMillis(300));
    }

    private static long start(int times) {
        long spent = 0;
        for (int i = 0; i < times; i++) {
            long started = System.nanoTime();
            EmbeddedEtcd cluster = EmbeddedEtcd.start(3);
            spent += System.nanoTime() - started;
            cluster.close();
        }
        return spent;
    }

    @Test
    void throughput_isThousandsOfRequestsASecond() throws Exception {
        withMember((member, _) -> {
            try (ManyClients clients = new ManyClients(member, CLIENTS)) {
                clients.keepAsking(ManyClients.put("/v2/keys/k", "value=x"), LOAD);
                long writes = clients.keepAsking(ManyClients.put("/v2/keys/k", "value=x"), LOAD) / LOAD.toSeconds();
                long reads = clients.keepAsking(ManyClients.get("/v2/keys/k"), LOAD) / LOAD.toSeconds();
                print(CLIENTS + " clients: " + reads + " reads or " + writes + " writes a second");
                assertThat(Math.min(reads, writes)).isGreaterThan(5_000);
            }
        });
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void tenThousandWatches_useFewThreads() throws Exception {
        withMember((member, process) -> {
            long threads = threads(process);
            long started = System.nanoTime();
            try (ManyClients watchers = new ManyClients(member, WATCHES);
                    ManyClients writer = new ManyClients(member, 1)) {
                watchers.send(ManyClients.get("/v2/keys/k?wait=true"));
                watchers.awaitOneAnswerEach();
                long open = System.nanoTime();
                long more = threads(process) - threads;
                writer.send(ManyClients.put("/v2/keys/k", "value=x"));
                watchers.awaitOneAnswerEach();
                long notified = System.nanoTime();
                print(WATCHES + " watches: open in " + (open - started) / 1_000_000 + " ms, one event to all in "
                        + (notified - open) / 1_000_000 + " ms, " + more + " more threads of " + threads);
                assertThat(more).isLessThan(4); // Allow for JIT compiler threads, which the JVM starts on demand.
            }
        });
    }

    private interface Measurement {
        void of(URI member, Process process) throws IOException;
    }

    /**
     * Runs the measurement against a member in a separate process. That gives the client and the server their own file
     * descriptor limits, and lets the test count the server's threads.
     */
    private static void withMember(Measurement measurement) throws IOException {
        try (ChildProcess member = ChildJvm.of(EmbeddedEtcdCommand.class)
                .options("-XX:TieredStopAtLevel=4")
                .classPath("target/classes")
                .start()) {
            measurement.of(URI.create(member.awaitFirstLine("ready ")), member.process());
        }
    }

    private static long threads(Process process) throws IOException {
        try (Stream<Path> tasks = Files.list(Path.of("/proc", String.valueOf(process.pid()), "task"))) {
            return tasks.count();
        }
    }

    private static void print(String figure) {
        System.out.println("embedded-etcd: " + figure);
    }
}
