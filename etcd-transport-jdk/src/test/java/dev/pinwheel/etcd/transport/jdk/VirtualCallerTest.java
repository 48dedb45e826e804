package dev.pinwheel.etcd.transport.jdk;

import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.post;
import static dev.pinwheel.etcd.transport.jdk.JdkFixtures.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.testing.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests that a virtual thread that is starved of a carrier thread does not block other callers. */
class VirtualCallerTest {

    /** Runs in a child JVM, because the number of carrier threads can only be set at startup. */
    @Test
    void busyCarrier_stopsNoOtherCaller() {
        ChildJvm.of(OneCarrier.class)
                .options("-Djdk.virtualThreadScheduler.parallelism=1", "-Djdk.virtualThreadScheduler.maxPoolSize=1")
                .start()
                .awaitExit(0, Duration.ofMinutes(2));
    }

    static final class OneCarrier {
        private OneCarrier() {}

        public static void main(String[] arguments) throws Exception {
            try (RawServer server = RawServer.plain(Http2Peer.speaking(OneCarrier::answerAllButFirst));
                    Transport transport = JdkFixtures.transport()) {
                start(transport, post(server)).awaitHead();
                CountDownLatch isRunning = new CountDownLatch(1);
                CountDownLatch isCarrierLost = new CountDownLatch(1);
                AtomicBoolean isQueued = new AtomicBoolean();
                RecordingListener virtual = RecordingListener.unlimited();
                Thread.startVirtualThread(() -> {
                    isRunning.countDown();
                    while (!isQueued.get()) {
                        Thread.onSpinWait();
                    }
                    transport.execute(post(server).build(), virtual);
                });
                isRunning.await();
                Thread.startVirtualThread(() -> {
                    isCarrierLost.countDown();
                    keepCarrier();
                });
                isQueued.set(true);
                isCarrierLost.await();
                start(transport, post(server)).awaitBody("");
                virtual.awaitBody("");
            }
        }

        private static void answerAllButFirst(Http2Peer peer) throws IOException {
            peer.head(peer.awaitRequest(), 0);
            JdkFixtures.answerAll(peer);
        }

        /** Occupies the carrier thread by blocking on standard input, which never receives data. */
        private static void keepCarrier() {
            try {
                assertThat(System.in.read()).isNegative();
            } catch (IOException ended) {
                // The test is over.
            }
        }
    }
}
