package dev.pinwheel.etcd.tests.failover;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests calls from interrupted threads on each transport (F12, T2.2). */
@Tag("each-transport") // CI reruns these tests with more interrupts.
class InterruptTest {
    private static final int INTERRUPTS =
            System.getProperty("excludedGroups", "").contains("slow") ? 50 : 300;

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(2);

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#ALL")
    @Tag("slow")
    void asyncCall_onInterruptedThread_isAnswered(String transport) throws Exception {
        try (EtcdV2Client etcd = client(transport).build()) {
            for (int i = 0; i < 20; i++) {
                Thread.currentThread().interrupt();
                CompletableFuture<KeysResponse> set = etcd.async().keys().set("/foo", "bar");

                assertThat(Thread.interrupted()).as("flag").isTrue();
                assertThat(set.get(30, TimeUnit.SECONDS).node().value()).isEqualTo("bar");
            }
        }
    }

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#ALL")
    @Tag("slow")
    void call_interruptedWaitingForConnection_isCancelled(String transport) {
        cluster.faults()
                .always()
                .matching(Requests.method("GET").withPath("/v2/keys/stalled"))
                .inject(Fault.stallBeforeHead());
        try (EtcdV2Client etcd = client(transport)
                .transportOptions(options -> options.maxConnectionsPerEndpoint(1))
                .build()) {
            CompletableFuture<KeysResponse> occupant = etcd.async().keys().get("/stalled");
            await().until(() -> !cluster.journal().entries().isEmpty());

            assertCancelled(
                    interruptAfter(Duration.ofMillis(200), () -> etcd.keys().get("/foo")));

            assertThat(cluster.journal().entries()).as("requests sent").hasSize(1);
            occupant.cancel(true);
        }
    }

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#ALL")
    @Tag("slow")
    void call_interruptedAtAnyMoment_isCancelledOrAnswered(String transport) {
        SplittableRandom random = new SplittableRandom(7);
        try (EtcdV2Client etcd = client(transport).build()) {
            etcd.keys().set("/foo", "bar");
            for (int i = 0; i < INTERRUPTS; i++) {
                Ended ended = interruptAfter(
                        Duration.ofNanos(random.nextInt(1_500_000)),
                        () -> etcd.keys().get("/foo"));
                if (ended.thrown().isPresent()) {
                    assertCancelled(ended);
                }
            }
        }
    }

    private EtcdV2Client.Builder client(String transport) {
        return Transports.client().transport(transport).endpoints(cluster.endpoints());
    }

    /** The exception that a call threw, if any, and whether the thread's interrupt flag was set afterwards. */
    private record Ended(Optional<Throwable> thrown, boolean flag) {}

    private static Ended interruptAfter(Duration delay, Runnable call) {
        CompletableFuture<Ended> ended = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            Optional<Throwable> thrown = Optional.ofNullable(catchThrowable(call::run));
            ended.complete(new Ended(thrown, Thread.currentThread().isInterrupted()));
        });
        caller.start();
        LockSupport.parkNanos(delay.toNanos());
        caller.interrupt();
        return ended.join();
    }

    private static void assertCancelled(Ended ended) {
        assertThat(ended.thrown().orElseThrow())
                .isInstanceOf(CallCancelledException.class)
                .hasMessageContaining("interrupted");
        assertThat(ended.flag()).as("flag").isTrue();
    }
}
