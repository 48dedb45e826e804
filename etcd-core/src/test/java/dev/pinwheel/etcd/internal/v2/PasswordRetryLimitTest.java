package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.DOWN;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.HEALTHY;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.RESETTING;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.STOPPED;
import static dev.pinwheel.etcd.internal.client.SlowAuthCluster.State.WITHHOLDING;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.SlowAuthCluster;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a client with a password limits its concurrent retries, because each one costs etcd a password hash. A
 * retry must first acquire one of eight permits (F23).
 */
@Tag("slow")
class PasswordRetryLimitTest {
    private final SlowAuthCluster cluster = new SlowAuthCluster();

    @Test
    void burstOfReads_succeedsAndIsSentAtMostTwice() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 128);

            awaitEnd(reads);

            assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
            assertThat(cluster.millisAt("a")).hasSize(128).containsOnly(0L);
            assertThat(cluster.millisAt("c")).isEmpty();
        }
    }

    @Test
    void burstOfReads_atTheOnlyEndpoint_isNotRepeated() {
        try (EtcdV2Client etcd = warm(cluster.builder("a").credentials("ann", "secret"))) {
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 64);

            awaitEnd(reads);

            assertThat(cluster.millisAt("a")).hasSize(64);
            assertAllFail(reads.subList(32, 64), ClusterException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void burstWithOneStoppedMember_succeeds(String stopped) {
        try (EtcdV2Client etcd = warm(withPassword())) {
            // Simulate a member that is so busy hashing passwords that no read finishes in time.
            cluster.set(WITHHOLDING, "a");
            cluster.set(STOPPED, stopped);
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 64);

            awaitEnd(reads);

            assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
        }
    }

    @Test
    void withoutPassword_allAreRepeatedAtOnce() {
        try (EtcdV2Client etcd = warm(cluster.builder("a", "b", "c"))) {
            occupyPermits(etcd);

            read(etcd, 24);

            assertThat(cluster.millisAt("b")).hasSize(32);
        }
    }

    @ParameterizedTest
    @CsvSource({"2000, 250", "2000, 0", "500, 250"})
    void allMembersStopped_readsFailAfterTheirThreeTimeouts(long timeout, long probeAfter) {
        EtcdV2Client.Builder builder = withPassword()
                .responseTimeout(Duration.ofMillis(timeout))
                .livenessProbeAfter(Duration.ofMillis(probeAfter));
        try (EtcdV2Client etcd = warm(builder)) {
            cluster.set(STOPPED, "a", "b", "c");
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 256);

            assertTakes(3 * timeout, () -> awaitEnd(reads));

            assertAllFail(reads, ClusterException.class);
        }
    }

    @Test
    void membersAnswerOnlyProbes_readsFailOneHoldTimeLater() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            cluster.set(WITHHOLDING, "a", "b", "c"); // Quorum reads hang like this when the cluster has lost quorum.
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 256);

            assertTakes(8_000, () -> awaitEnd(reads));

            assertAllFail(reads, ClusterException.class);
        }
    }

    @Test
    void allMembersDown_readsFailAtOnce() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            cluster.set(DOWN, "a", "b", "c");
            List<CompletableFuture<KeysResponse>> reads = read(etcd, 256);

            assertTakes(0, () -> awaitEnd(reads));

            assertAllFail(reads, ClusterException.class);
        }
    }

    /** Two members are down, so the survivor has no quorum. It still serves plain reads, but writes hang. */
    @Test
    void refusedConnections_needNoRetryPermit() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            cluster.set(DOWN, "a", "b");
            cluster.set(WITHHOLDING, "c");
            List<CompletableFuture<KeysResponse>> writes = Stream.generate(
                            () -> etcd.async().keys().set("/foo", "bar"))
                    .limit(64)
                    .toList();
            assertThat(cluster.millisAt("c")).hasSize(64);
            cluster.set(HEALTHY, "c");

            assertTakes(70, () -> etcd.keys().get("/foo"));
            assertTakes(1_930, () -> awaitEnd(writes));
        }
    }

    @Test
    void deadlineInWait_countsAgainstNoEndpoint() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            occupyPermits(etcd);
            EtcdV2Client hurried = etcd.withDeadline(Duration.ofSeconds(1));

            assertTakes(
                    1_000,
                    () -> assertThatThrownBy(() -> hurried.keys().get("/foo"))
                            .isInstanceOf(DeadlineExceededException.class)
                            .hasMessageContaining("the retry was still queued"));

            assertThat(cluster.millisAt("b")).hasSize(8);
            cluster.set(HEALTHY, "a", "b", "c");
            assertThat(etcd.keys().get("/foo").endpoint()).hasHost("a");
        }
    }

    @Test
    void cancelledWaits_sendNothingAndLoseNoPermit() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            List<CompletableFuture<KeysResponse>> holders = occupyPermits(etcd);
            List<CompletableFuture<KeysResponse>> waiting = read(etcd, 24);
            settle();

            waiting.forEach(read -> read.cancel(true));
            holders.forEach(read -> read.cancel(true));

            assertThat(cluster.millisAt("b")).hasSize(8);
            assertThat(etcd.clientStats().callsRunning()).isZero();
            read(etcd, 9);
            assertThat(cluster.millisAt("b")).hasSize(16);
        }
    }

    @Test
    void interruptInWait_endsTheCallAtOnce() {
        try (EtcdV2Client etcd = warm(withPassword())) {
            occupyPermits(etcd);
            CompletableFuture<KeysResponse> get = new CompletableFuture<>();
            Thread caller =
                    VirtualTime.start(() -> get.completeAsync(() -> etcd.keys().get("/foo"), Runnable::run));
            settle();

            caller.interrupt();

            assertTakes(0, () -> awaitEnd(List.of(get)));
            assertAllFail(List.of(get), CallCancelledException.class);
            assertThat(cluster.millisAt("b")).hasSize(8);
        }
    }

    @Test
    void closeInWait_endsTheCallsAtOnce() {
        List<CompletableFuture<KeysResponse>> waiting;
        try (EtcdV2Client etcd = warm(withPassword())) {
            occupyPermits(etcd);
            waiting = read(etcd, 200);
            settle();
        }

        assertTakes(0, () -> awaitEnd(waiting));

        assertAllFail(waiting, CallCancelledException.class);
        assertThat(cluster.millisAt("b")).hasSize(8);
    }

    @Test
    void requestsThatHang_giveUpTheirRetryPermits() {
        try (EtcdV2Client etcd = warm(withPassword().responseTimeout(Duration.ZERO))) {
            occupyPermits(etcd);
            pass(Duration.ofMillis(2_001));
            cluster.set(HEALTHY, "b");

            assertTakes(70, () -> etcd.keys().get("/foo"));
        }
    }

    private EtcdV2Client.Builder withPassword() {
        return cluster.builder("a", "b", "c").credentials("ann", "secret");
    }

    /** Uses up all retry permits, by starting eight reads that fail on "a" and then hang on "b". */
    private List<CompletableFuture<KeysResponse>> occupyPermits(EtcdV2Client etcd) {
        cluster.set(RESETTING, "a");
        cluster.set(WITHHOLDING, "b");
        List<CompletableFuture<KeysResponse>> reads = read(etcd, 8);
        assertThat(cluster.millisAt("b")).hasSize(8);
        return reads;
    }

    private static List<CompletableFuture<KeysResponse>> read(EtcdV2Client etcd, int count) {
        return Stream.generate(() -> etcd.async().keys().get("/foo"))
                .limit(count)
                .toList();
    }

    private static void awaitEnd(List<CompletableFuture<KeysResponse>> calls) {
        calls.forEach(call -> join(call.handle((_, _) -> true)));
    }

    private static void assertAllFail(
            List<CompletableFuture<KeysResponse>> calls, Class<? extends EtcdException> type) {
        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(() -> join(call))
                        .isInstanceOf(CompletionException.class)
                        .cause()
                        .isInstanceOfSatisfying(
                                type, failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED)));
    }
}
