package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.Watches.A;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.ID;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertAsksAgain;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertPolls;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertReads;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.dir;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.error;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.file;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.found;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.head;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.nothing;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.open;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.recursive;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.refused;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.resyncing;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.watch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Purpose;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WatchGapTest {

    @Test // W6
    void clearedHistory_endsTheWatch_withTheRange() {
        PollingState forgotten = watch("/foo", 5).after(refused(401, 2_000)).state();

        PollingStep step = forgotten.after(found(2_001, file("/foo", 700)));

        assertStops(step, 6, GapReason.HISTORY_CLEARED, new WatchPosition(ApiVersion.V2, ID, 2_001));
        assertThat(step.state().position()).as("as far as it came").isEqualTo(new WatchPosition(ApiVersion.V2, ID, 5));
    }

    @Test // W6
    void clearedHistoryWithResync_continuesAfterTheSnapshot() {
        Node tree = dir("/d", 3, file("/d/k", 700));
        PollingState forgotten = resyncing("/d", 5).after(refused(401, 2_000)).state();

        PollingStep step = forgotten.after(found(2_001, tree));

        assertThat(step.event())
                .contains(new WatchEvent.Gap(
                        6,
                        GapReason.HISTORY_CLEARED,
                        Optional.of(tree),
                        Optional.empty(),
                        new WatchPosition(ApiVersion.V2, ID, 2_001),
                        A));
        assertPolls(step.state(), 2_002, Target.SAME_ENDPOINT, 0);
    }

    @Test // W6
    void resyncOfAMissingKey_hasAnEmptySnapshot() {
        PollingState forgotten = resyncing("/d", 5).after(refused(401, 2_000)).state();

        WatchEvent.Gap gap =
                (WatchEvent.Gap) forgotten.after(nothing(2_001)).event().orElseThrow();

        assertThat(gap.snapshot()).isEmpty();
    }

    @Test // W6
    void fileOlderThanTheClearedHistory_isNoGap() {
        PollingState forgotten = recursive("/foo", 5).after(refused(401, 2_000)).state();

        assertAsksAgain(forgotten.after(found(2_001, file("/foo", 5))), 2_002);
    }

    @Test // W6
    void fileWrittenAtTheFirstLostIndex_isAGap() {
        PollingState forgotten = watch("/foo", 5).after(refused(401, 2_000)).state();

        assertThat(forgotten.after(found(2_001, file("/foo", 6))).state().phase())
                .isInstanceOf(Phase.Ended.class);
    }

    @Test // W6
    void oldDirectory_isAGap() {
        PollingState forgotten = recursive("/d", 5).after(refused(401, 2_000)).state();

        assertThat(forgotten.after(found(2_001, dir("/d", 3))).state().phase()).isInstanceOf(Phase.Ended.class);
    }

    @Test // W6
    void missingKey_isAGap() {
        PollingState forgotten = watch("/foo", 5).after(refused(401, 2_000)).state();

        assertThat(forgotten.after(nothing(2_001)).state().phase()).isInstanceOf(Phase.Ended.class);
    }

    @Test // W6
    void memberThatClearedFutureChanges_isIgnored() {
        PollingState forgotten = watch("/foo", 5).after(refused(401, 2_000)).state();

        assertPolls(forgotten.after(nothing(5)).state(), 6, Target.ANOTHER_ENDPOINT, 1);
    }

    @Test // W6
    void lowIndexOfASlowFollower_isNoGap() {
        PollingStep low = watch("/foo", 8).after(head(7));
        assertReads(low, Purpose.LOW_INDEX);

        PollingState slow = low.state().after(nothing(8)).state();

        assertPolls(slow, 9, Target.ANOTHER_ENDPOINT, 0);
        assertThat(open(slow, 7).phase()).isInstanceOf(Phase.Waiting.class);
    }

    @Test // W6
    void memberAtTheWatchsIndex_isNotSlow() {
        assertThat(watch("/foo", 8).after(head(8)).state().phase()).isInstanceOf(Phase.Waiting.class);
    }

    @Test // W6
    void slowFollower_isCheckedForEachPoll() {
        PollingState slow =
                watch("/foo", 8).after(head(7)).state().after(nothing(8)).state();
        PollingState cut =
                open(slow, 7).after(new PollEnd.Interrupted(Duration.ZERO)).state();

        assertReads(cut.after(head(7)), Purpose.LOW_INDEX);
    }

    @Test // W6
    void lowerIndexOfTheCluster_isAGap() {
        PollingState low = watch("/foo", 8).after(head(5)).state();

        assertStops(low.after(nothing(7)), 9, GapReason.WENT_BACK, new WatchPosition(ApiVersion.V2, ID, 7));
    }

    @Test // W6
    void lowerIndexOfTheCluster_isResynced() {
        PollingState low = resyncing("/d", 8).after(head(5)).state();

        PollingStep step = low.after(nothing(5));

        assertThat(step.event()).get().isInstanceOf(WatchEvent.Gap.class);
        assertThat(step.state().position()).isEqualTo(new WatchPosition(ApiVersion.V2, ID, 5));
        assertPolls(step.state(), 6, Target.SAME_ENDPOINT, 0);
    }

    @Test // W6
    void otherCluster_isAGap_afterAQuorumRead() {
        PollingStep foreign = watch("/foo", 8).after(head(50, "c2"));
        assertReads(foreign, Purpose.OTHER_CLUSTER);

        PollingStep step = foreign.state().after(new ReadEnd.Found(A, "c2", 50, Optional.empty()));

        assertStops(step, 9, GapReason.OTHER_CLUSTER, new WatchPosition(ApiVersion.V2, "c2", 50));
    }

    @Test // W6
    void endpointOfAnotherCluster_isLeftWithoutLoss() {
        PollingState foreign = watch("/foo", 8).after(head(50, "c2")).state();

        PollingStep step = foreign.after(nothing(20));

        assertPolls(step.state(), 9, Target.ANOTHER_ENDPOINT, 1);
        assertThat(step.state().position()).isEqualTo(new WatchPosition(ApiVersion.V2, ID, 8));
    }

    @Test // W6
    void clearedHistoryOfAnotherCluster_isIgnored() {
        PollEnd.Refused foreign = new PollEnd.Refused(error(401, 5_000), "c2", A);

        assertReads(watch("/foo", 8).after(foreign), Purpose.OTHER_CLUSTER);
    }

    @Test // W6
    void responseWithoutClusterId_isAccepted() {
        Headers headers = Headers.of("X-Etcd-Index", "9", "X-Etcd-Cluster-Id", "no id");

        assertThat(WatchedKey.head(A, new ResponseHead(200, "HTTP/1.1", headers), false, Duration.ZERO))
                .hasValueSatisfying(head -> assertThat(head.clusterId()).isEmpty());
        assertThat(watch("/foo", 8).after(head(9, "")).state().phase()).isInstanceOf(Phase.Waiting.class);
    }

    @Test // W11
    void positionOfAnotherCluster_isAGap() {
        PollingState resumed = Watches.begin("/foo", WatchOptions.from(WatchPosition.parse("v2:c2@8")));

        PollingStep step = resumed.after(head(20)).state().after(nothing(20));

        assertStops(step, 9, GapReason.OTHER_CLUSTER, new WatchPosition(ApiVersion.V2, ID, 20));
    }

    @Test // W11
    void positionAheadOfTheCluster_isAGap() {
        PollingState low =
                Watches.begin("/foo", WatchOptions.after(100)).after(head(20)).state();

        assertStops(low.after(nothing(20)), 101, GapReason.WENT_BACK, new WatchPosition(ApiVersion.V2, ID, 20));
    }

    private static void assertStops(PollingStep step, long from, GapReason reason, WatchPosition position) {
        assertThat(step.event()).isEmpty();
        assertThat(step.state().phase()).isEqualTo(new Phase.Ended(new WatchEnd.Gap(from, reason, position)));
    }
}
