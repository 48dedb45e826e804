package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that {@code close()} waits briefly for the connection threads to exit. */
class ConnectionThreadsTest {
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void releaseThreads() {
        release.complete(null);
        Thread.interrupted();
    }

    @Test
    void closeOnInterruptedThread_waitsBriefly_andKeepsTheFlag() {
        ThreadFactory lingering = task -> new Thread(() -> {
            task.run();
            release.join();
        });
        try (RawServer server = RawServer.plain(Http2Peer.speaking(JdkFixtures::answerAll))) {
            Transport transport =
                    new JdkTransport(JdkFixtures.config().threads(lingering).build());
            JdkFixtures.start(transport, JdkFixtures.post(server));
            long start = System.nanoTime();

            Thread.currentThread().interrupt();
            transport.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(99));
        }
    }

    /** If a connection thread waited for itself, each call would take 100 ms and the test would time out. */
    @Test
    void ownThread_doesNotWait() {
        ConnectionThreads threads = new ConnectionThreads(Thread::new);
        CompletableFuture<Void> done = new CompletableFuture<>();
        threads.newThread(() -> {
                    for (int i = 0; i < 1_000; i++) {
                        threads.awaitEnd();
                    }
                    done.complete(null);
                })
                .start();

        assertThat(done).succeedsWithin(Duration.ofSeconds(30));
    }
}
