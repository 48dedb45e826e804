package dev.pinwheel.etcd.internal.failover;

import static dev.pinwheel.etcd.internal.failover.EndpointState.Use.OPEN_STREAMS;
import static dev.pinwheel.etcd.internal.failover.EndpointState.Use.PLAIN_READ;
import static dev.pinwheel.etcd.internal.failover.EndpointState.Use.SUSPECT;
import static dev.pinwheel.etcd.internal.failover.EndpointState.Use.WAITING_CALLS;
import static dev.pinwheel.etcd.internal.failover.Probe.LIVENESS;
import static dev.pinwheel.etcd.internal.failover.Probe.QUORUM;
import static dev.pinwheel.etcd.internal.failover.Probe.Result.HEALTHY;
import static dev.pinwheel.etcd.internal.failover.Probe.Result.INCONCLUSIVE;
import static dev.pinwheel.etcd.internal.failover.Probe.Result.LATE;
import static dev.pinwheel.etcd.internal.failover.Probe.Result.SILENT;
import static dev.pinwheel.etcd.internal.failover.Probe.Result.UNHEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.failover.EndpointState.Action;
import dev.pinwheel.etcd.internal.failover.EndpointState.Step;
import dev.pinwheel.etcd.internal.failover.EndpointState.Use;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The decisions of F13 as tables: times are milliseconds since the client first used the endpoint. */
class EndpointStateTest {
    private static final long START = Long.MAX_VALUE - 5_000_000_000L; // So that sums with the clock overflow.
    private static final ProbeSettings BOTH = settings(250, 2_000);
    private static final ProbeSettings LIVENESS_ONLY = settings(250, 0);
    private static final ProbeSettings QUORUM_ONLY = settings(0, 2_000);

    @ParameterizedTest(name = "{1} after {2} ms: {3}")
    @MethodSource("firstActions")
    void firstProbe(ProbeSettings settings, Set<Use> uses, long after, String expected) {
        assertThat(kind(first(settings).used(uses, at(after)))).isEqualTo(expected);
    }

    static Stream<Arguments> firstActions() {
        return Stream.of(
                Arguments.of(BOTH, Set.of(), 60_000, "none"),
                Arguments.of(BOTH, Set.of(WAITING_CALLS), 0, "LIVENESS"),
                Arguments.of(BOTH, Set.of(OPEN_STREAMS), 0, "LIVENESS"),
                Arguments.of(BOTH, Set.of(PLAIN_READ), 1_000, "none"),
                Arguments.of(BOTH, Set.of(PLAIN_READ), 2_300, "QUORUM"),
                Arguments.of(BOTH, Set.of(SUSPECT), 60_000, "none"),
                Arguments.of(LIVENESS_ONLY, Set.of(PLAIN_READ), 60_000, "none"),
                Arguments.of(LIVENESS_ONLY, Set.of(OPEN_STREAMS), 60_000, "LIVENESS"),
                Arguments.of(QUORUM_ONLY, Set.of(OPEN_STREAMS), 0, "wait"),
                Arguments.of(QUORUM_ONLY, Set.of(OPEN_STREAMS), 2_300, "QUORUM"));
    }

    @Test
    void manyWaitingCalls_oneProbeAtATime() {
        EndpointState probing = probing(LIVENESS);

        assertThat(probing.used(Set.of(WAITING_CALLS, PLAIN_READ), at(9_000)).action())
                .isEqualTo(new Action.None());
    }

    @Test
    void silence_isProbedAgainAtOnce_andCountsTheSecondTime() {
        Step first = probing(LIVENESS).probed(LIVENESS, SILENT, at(250));
        assertThat(first.action()).isEqualTo(new Action.Settle());

        Step again = first.next().settled(Set.of(), at(250));
        assertThat(again.action()).isEqualTo(new Action.Send(LIVENESS));
        assertThat(again.next().probed(LIVENESS, SILENT, at(500)).action())
                .isEqualTo(new Action.LeaveIfOthersRespond());
    }

    @Test
    void silence_whileNoOtherResponds_isProbedWithoutPause_tenTimes() {
        Step step = first(BOTH).used(Set.of(WAITING_CALLS), at(0));
        int probes = 0;
        while (step.action() instanceof Action.Send && probes < 100) {
            long end = at(250L * ++probes);
            step = step.next().probed(LIVENESS, SILENT, end).next().settled(Set.of(WAITING_CALLS), end);
        }

        assertThat(probes).isEqualTo(10);
        assertThat(kind(step.next().callWaits(Set.of(WAITING_CALLS), at(4_000))))
                .isEqualTo("none");
        assertThat(kind(step.next().woken(10, Set.of(WAITING_CALLS), at(4_800))))
                .isEqualTo("LIVENESS");
    }

    @Test
    void failures_afterUseOrSuspicionEnds_areForgotten() {
        EndpointState twice = probing(LIVENESS)
                .probed(LIVENESS, SILENT, at(250))
                .next()
                .probed(LIVENESS, SILENT, at(500))
                .next();

        Step unused = twice.settled(Set.of(), at(500));
        assertThat(kind(unused)).isEqualTo("none");
        assertThat(unused.next().probed(LIVENESS, SILENT, at(9_000)).action()).isEqualTo(new Action.Settle());
        assertThat(twice.suspected(LIVENESS)
                        .trusted()
                        .probed(LIVENESS, SILENT, at(750))
                        .action())
                .isEqualTo(new Action.Settle());
    }

    @Test
    void anotherWaitingCall_shortensThePauseAfterAProbe() {
        Set<Use> uses = Set.of(WAITING_CALLS);
        EndpointState waiting = probing(LIVENESS)
                .probed(LIVENESS, HEALTHY, at(10))
                .next()
                .settled(uses, at(10))
                .next();

        Step early = waiting.callWaits(uses, at(60));
        assertThat(early.action()).isEqualTo(new Action.Wait(Duration.ofMillis(200), 1));
        assertThat(kind(early.next().callWaits(uses, at(70)))).isEqualTo("none");
        assertThat(kind(waiting.callWaits(uses, at(260)))).isEqualTo("LIVENESS");
        assertThat(kind(waiting.suspected(LIVENESS).callWaits(uses, at(260)))).isEqualTo("none");
    }

    @Test
    void callsThatSoonCountAsWaiting_causeFourProbesASecond() {
        Set<Use> uses = Set.of(WAITING_CALLS);
        EndpointState state = first(settings(1, 0));
        for (long time = 0; time < 1_000; time++) {
            Step step = state.callWaits(uses, at(time));
            state = step.next();
            if (step.action() instanceof Action.Send) {
                state = state.probed(LIVENESS, HEALTHY, at(time))
                        .next()
                        .settled(uses, at(time))
                        .next();
            }
        }

        assertThat(state.probes()).isEqualTo(4);
    }

    @Test
    void lateLivenessProbe_isNoFailure() {
        EndpointState once = probing(LIVENESS).probed(LIVENESS, LATE, at(250)).next();
        assertThat(once.unanswered()).isZero();

        assertThat(once.probed(LIVENESS, LATE, at(500)).action()).isEqualTo(new Action.Settle());
    }

    @Test
    void quorumProbeThatIsLateTwiceInARow_isAFailure() {
        Step first = probing(QUORUM).probed(QUORUM, LATE, at(2_500));
        assertThat(first.action()).isEqualTo(new Action.Settle());
        assertThat(first.next().probed(QUORUM, LATE, at(4_500)).action()).isEqualTo(new Action.LeaveIsolated());

        EndpointState healthyBetween =
                first.next().probed(QUORUM, HEALTHY, at(4_500)).next();
        assertThat(healthyBetween.probed(QUORUM, LATE, at(6_500)).action()).isEqualTo(new Action.Settle());
    }

    @Test
    void responseBetweenTwoFailures_startsTheCountAgain() {
        EndpointState responded = probing(LIVENESS)
                .probed(LIVENESS, SILENT, at(250))
                .next()
                .probed(LIVENESS, HEALTHY, at(260))
                .next();

        assertThat(responded.probed(LIVENESS, SILENT, at(2_000)).action()).isEqualTo(new Action.Settle());
    }

    @Test
    void endpointThatResponds_isProbedEverySecond_whileCallsWait() {
        EndpointState responded =
                probing(LIVENESS).probed(LIVENESS, HEALTHY, at(10)).next();

        Step waiting = responded.settled(Set.of(WAITING_CALLS), at(10));
        assertThat(waiting.action()).isEqualTo(new Action.Wait(Duration.ofSeconds(1), 1));
        assertThat(waiting.next().used(Set.of(WAITING_CALLS), at(20)).action())
                .as("it waits already")
                .isEqualTo(new Action.None());
        assertThat(waiting.next().woken(1, Set.of(WAITING_CALLS), at(1_010)).action())
                .isEqualTo(new Action.Send(LIVENESS));
        assertThat(waiting.next().woken(1, Set.of(), at(1_010)).action())
                .as("no call waits any more")
                .isEqualTo(new Action.None());
        assertThat(waiting.next().woken(0, Set.of(WAITING_CALLS), at(1_010)).action())
                .as("a probe has begun since this wait began")
                .isEqualTo(new Action.None());
    }

    @Test
    void newStream_isNoReasonToProbeAtOnce() {
        Step opened = first(BOTH).streamOpened();

        assertThat(opened.action()).isEqualTo(new Action.Wait(Duration.ofSeconds(1), 0));
        assertThat(opened.next().streamOpened().action()).isEqualTo(new Action.None());
        assertThat(opened.next().used(Set.of(WAITING_CALLS), at(300)).action())
                .as("a call that waits is")
                .isEqualTo(new Action.Send(LIVENESS));
    }

    @Test
    void unhealthyMember_isLeftAtOnce() {
        assertThat(probing(QUORUM).probed(QUORUM, UNHEALTHY, at(2_500)).action())
                .isEqualTo(new Action.LeaveIsolated());
        assertThat(probing(LIVENESS).probed(LIVENESS, UNHEALTHY, at(2_500)).action())
                .isEqualTo(new Action.LeaveIsolated());
        assertThat(probing(QUORUM).probed(QUORUM, INCONCLUSIVE, at(2_500)).action())
                .isEqualTo(new Action.Settle());
        assertThat(probing(LIVENESS)
                        .probed(LIVENESS, INCONCLUSIVE, at(2_500))
                        .next()
                        .unanswered())
                .isZero();
    }

    @Test
    void manyPlainReads_oneQuorumProbeInEachInterval() {
        EndpointState probing = probing(QUORUM);

        assertThat(probing.isQuorumDue(at(4_000))).isFalse();
        assertThat(probing.isQuorumDue(at(4_600))).isTrue();
    }

    @Test
    void suspect_isProbedAsBefore_andTrustedWhenItResponds() {
        for (Probe probe : Probe.values()) {
            Step failed = probing(probe).probed(probe, SILENT, at(2_500));
            Step again = failed.next().suspected(probe).settled(Set.of(SUSPECT), at(10_000));

            assertThat(again.action()).isEqualTo(new Action.Send(probe));
            assertThat(again.next().probed(probe, HEALTHY, at(10_001)).action()).isEqualTo(new Action.Trust(probe));
            assertThat(again.next().probed(probe, SILENT, at(10_001)).action())
                    .as("one failure is enough for a suspect")
                    .isEqualTo(probe == LIVENESS ? new Action.LeaveStopped() : new Action.LeaveIsolated());
        }
    }

    @Test
    void isolatedEndpoint_isNotTrustedForALivenessProbe() {
        EndpointState isolated = probing(LIVENESS).suspected(QUORUM);

        assertThat(isolated.probed(LIVENESS, HEALTHY, at(10)).action()).isEqualTo(new Action.Settle());
    }

    @Test
    void endpointThatRespondsAfterAll_isProbedAgainAtOnce() {
        EndpointState probed =
                probing(LIVENESS).probed(LIVENESS, SILENT, at(500)).next().trusted();
        EndpointState responding = probed.probed(LIVENESS, HEALTHY, at(600)).next();

        assertThat(kind(responding.settled(Set.of(OPEN_STREAMS), at(700)))).isEqualTo("wait");
        assertThat(kind(responding.responded(at(700)).settled(Set.of(OPEN_STREAMS), at(700))))
                .isEqualTo("LIVENESS");
    }

    @Test
    void suspect_isProbedAtTheQuorumInterval_notEverySecond() {
        EndpointState suspect = probing(LIVENESS)
                .suspected(LIVENESS)
                .probed(LIVENESS, SILENT, at(500))
                .next()
                .settled(Set.of(), at(500))
                .next();

        assertThat(kind(suspect.used(Set.of(SUSPECT), at(2_000)))).isEqualTo("none");
        assertThat(kind(suspect.used(Set.of(SUSPECT), at(2_800)))).isEqualTo("LIVENESS");
    }

    @Test
    void suspicion_keepsItsFirstReason_untilTheEndpointIsTrusted() {
        EndpointState suspect = first(BOTH).suspected(QUORUM).suspected(LIVENESS);

        assertThat(suspect.suspectedBy()).contains(QUORUM);
        assertThat(suspect.trusted().suspectedBy()).isEmpty();
    }

    private static EndpointState first(ProbeSettings settings) {
        return EndpointState.first(settings, new Random(1), at(0));
    }

    private static EndpointState probing(Probe probe) {
        return probe == LIVENESS
                ? first(BOTH).used(Set.of(WAITING_CALLS), at(0)).next()
                : first(BOTH).used(Set.of(PLAIN_READ), at(2_300)).next();
    }

    private static long at(long millis) {
        return START + Duration.ofMillis(millis).toNanos();
    }

    private static ProbeSettings settings(long livenessAfter, long quorumInterval) {
        return new ProbeSettings(Duration.ofMillis(livenessAfter), Duration.ofMillis(quorumInterval));
    }

    private static String kind(Step step) {
        if (step.action() instanceof Action.Send send) {
            return send.probe().toString();
        }
        return step.action() instanceof Action.Wait ? "wait" : "none";
    }
}
