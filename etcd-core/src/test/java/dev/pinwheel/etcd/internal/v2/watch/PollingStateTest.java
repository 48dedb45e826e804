package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.Watches.A;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.ID;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertAsksAgain;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertHandsOut;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertPolls;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertReads;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.change;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.dir;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.error;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.file;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.found;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.head;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.invalidResponse;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.nothing;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.open;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.recursive;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.refused;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.removed;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.set;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.timeUp;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.watch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Purpose;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PollingStateTest {
    private static final Duration SOON = Duration.ofMillis(10);

    @Test // W2
    void watchFromNow_startsAtTheIndexOfAQuorumRead() {
        PollingState now = Watches.begin("/foo", WatchOptions.none());

        assertThat(now.phase()).isEqualTo(new Phase.Reading(Purpose.START));
        assertThat(now.readsTree()).isFalse();
        assertAsksAgain(now.after(found(7, file("/foo", 3))), 8);
    }

    @Test // W2
    void watchFromNow_startsAtTheIndexOfA404() {
        PollingStep pinned = Watches.begin("/foo", WatchOptions.none()).after(nothing(7));

        assertAsksAgain(pinned, 8);
        assertThat(pinned.state().position()).isEqualTo(new WatchPosition(ApiVersion.V2, ID, 7));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MAX_VALUE}) // W2
    void impossibleIndex_isIgnored(long index) {
        PollingStep step = Watches.begin("/foo", WatchOptions.none()).after(nothing(index));

        assertReads(step, Purpose.START);
        assertPolls(watch("/foo", 5).after(head(index)).state(), 6, Target.ANOTHER_ENDPOINT, 1);
    }

    @Test // W2
    void watchAfterAnIndex_acceptsAnyCluster() {
        PollingState after = Watches.begin("/foo", WatchOptions.after(5));

        assertPolls(after, 6, Target.SAME_ENDPOINT, 0);
        assertThat(after.after(head(9, "abc")).state().position())
                .isEqualTo(new WatchPosition(ApiVersion.V2, "abc", 5));
    }

    @Test // W2
    void firstRead_isRecursiveOnlyIfNeeded() {
        WatchOptions tree = WatchOptions.recursive();

        assertThat(present(tree)).isFalse();
        assertThat(present(tree.withOnGap(OnGap.RESYNC))).isFalse();
        assertThat(present(tree.withOnGap(OnGap.RESYNC_WITH_DIFFERENCES))).isTrue();
        assertThat(present(WatchOptions.none().withOnGap(OnGap.RESYNC_WITH_DIFFERENCES)))
                .isFalse();
        assertThat(Watches.resyncing("/d", 5).after(refused(401, 9)).state().readsTree())
                .isTrue();
        assertThat(recursive("/d", 5).after(refused(401, 9)).state().readsTree())
                .isFalse();
    }

    private static boolean present(WatchOptions options) {
        return Watches.begin("/d", options).readsTree();
    }

    @Test // W3
    void eventFromHistory_isDelivered() {
        assertHandsOut(open(watch("/foo", 5), 9).after(set("/foo", 8)), 8);
    }

    @Test // W3
    void eventAtTheHeadsIndex_isFromHistory() {
        assertHandsOut(open(watch("/foo", 5), 9).after(set("/foo", 9)), 9);
    }

    @Test // W3
    void liveEvent_isLookedUpInTheHistory() {
        PollingStep step = open(recursive("/d", 5), 9).after(set("/d/k", 12));

        assertAsksAgain(step, 10);
        assertPolls(step.state(), 10, Target.SAME_ENDPOINT, 0);
        assertHandsOut(open(step.state(), 12).after(set("/d/other", 11)), 11);
    }

    @Test // W3
    void liveEventWithTheNextIndex_isDeliveredAtOnce() {
        assertHandsOut(open(recursive("/d", 5), 9).after(set("/d/k", 10)), 10);
    }

    @Test // W3
    void liveEventOfAnOlderFile_isDeliveredAtOnce() {
        assertHandsOut(open(watch("/foo", 5), 9).after(change(Action.SET, file("/foo", 12), file("/foo", 5))), 12);
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETE", "EXPIRE", "COMPARE_AND_DELETE"}) // W3
    void liveRemovalOfAnOlderFile_isDeliveredAtOnce(Action removal) {
        assertHandsOut(open(watch("/foo", 5), 9).after(change(removal, removed("/foo", 12), file("/foo", 3))), 12);
    }

    @Test // W3
    void fileChangedAfterTheHeadsIndex_isPolledAgain() {
        assertAsksAgain(open(watch("/foo", 5), 9).after(change(Action.SET, file("/foo", 12), file("/foo", 10))), 10);
    }

    @Test // W3
    void fileFromBeforeTheHeadsIndex_wasNotChangedSince() {
        assertHandsOut(open(watch("/foo", 5), 9).after(change(Action.SET, file("/foo", 12), file("/foo", 9))), 12);
    }

    @Test // W3
    void creation_doesNotRuleOutEarlierChanges() {
        assertAsksAgain(open(watch("/foo", 5), 9).after(set("/foo", 12)), 10);
    }

    @Test // W3
    void olderDirectory_doesNotRuleOutEarlierChanges() {
        assertAsksAgain(open(watch("/d", 5), 9).after(change(Action.UPDATE, dir("/d", 12), dir("/d", 3))), 10);
    }

    @Test // W3
    void olderIndexOfAnotherKey_provesNothing() {
        assertAsksAgain(open(recursive("/d", 5), 9).after(change(Action.SET, file("/d/k", 12), file("/d/k", 3))), 10);
    }

    @Test // W3
    void removedParentDirectory_provesNothing() {
        assertAsksAgain(open(watch("/d/k", 5), 9).after(change(Action.DELETE, dir("/d", 12), dir("/d", 3))), 10);
    }

    @Test // W3
    void liveEventOfASlowFollower_isLookedUpInTheHistory() {
        PollingState slow =
                watch("/foo", 8).after(head(5)).state().after(nothing(20)).state();

        assertAsksAgain(open(slow, 5).after(set("/foo", 12)), 9);
        assertHandsOut(open(slow, 5).after(set("/foo", 9)), 9);
    }

    @Test // W3
    void eventBeforeTheWatch_isNotDelivered() {
        assertAsksAgain(open(watch("/foo", 5), 9).after(set("/foo", 5)), 6);
    }

    @Test // W4
    void emptyResponse_movesTheWatchPastTheHeadsIndex() {
        assertAsksAgain(open(watch("/foo", 5), 9).after(new PollEnd.Empty(SOON)), 10);
    }

    @Test // W4
    void brokenConnection_provesNothing() {
        PollingStep step = open(watch("/foo", 5), 9).after(new PollEnd.Interrupted(SOON));

        assertPolls(step.state(), 6, Target.ANOTHER_ENDPOINT, 1);
    }

    @Test // W4
    void onlyPollsThatFailAtOnce_causeBackOff() {
        PollingState failing = watch("/foo", 5);
        for (int i = 1; i <= 4; i++) {
            failing = failing.after(new PollEnd.Interrupted(SOON)).state();
            assertThat(failing.failures().count()).isEqualTo(i);
        }

        PollingState cutLater = open(failing, 9)
                .after(new PollEnd.Interrupted(Duration.ofSeconds(30)))
                .state();

        assertThat(cutLater.failures().count()).isEqualTo(1);
    }

    @Test // W4
    void suddenEmptyResponses_causeBackOff() {
        PollingState first =
                open(watch("/foo", 5), 9).after(new PollEnd.Empty(SOON)).state();
        PollingState second = open(first, 9).after(new PollEnd.Empty(SOON)).state();

        assertThat(second.failures().count()).isEqualTo(2);
        assertThat(open(second, 9).after(timeUp()).state().failures().count()).isZero();
    }

    @Test // W4
    void liveEventsWithoutProgress_causeBackOff() {
        PollingState woken = open(recursive("/d", 9), 9).after(set("/d/k", 12)).state();
        PollingState again = open(woken, 9).after(set("/d/k", 12)).state();

        assertThat(woken.failures().count()).isEqualTo(1);
        assertThat(again.failures().count()).isEqualTo(2);
    }

    @Test // W4
    void failedRead_isRepeatedWithBackOff() {
        PollingState reading = watch("/foo", 5).after(refused(401, 2_000)).state();

        PollingState again = reading.after(new ReadEnd.Failed()).state();

        assertThat(again.phase()).isEqualTo(new Phase.Reading(Purpose.HISTORY_CLEARED));
        assertThat(again.failures().count()).isEqualTo(1);
    }

    @Test // W5
    void hiddenAndForeignKeys_areSkipped() {
        assertAsksAgain(open(recursive("/d", 5), 9).after(set("/d/_secret/k", 7)), 8);
        assertAsksAgain(open(watch("/foobar", 5), 9).after(change(Action.DELETE, dir("/foo", 7), dir("/foo", 3))), 8);
    }

    @Test // W7
    void removedParentDirectory_isDeliveredUnchanged() {
        PollEnd.Event removal = change(Action.EXPIRE, dir("/d", 7), dir("/d", 3));

        PollingStep step = open(watch("/d/k", 5), 9).after(removal);

        assertThat(step.event())
                .contains(new WatchEvent.Change(
                        Action.EXPIRE,
                        dir("/d", 7),
                        Optional.of(dir("/d", 3)),
                        new WatchPosition(ApiVersion.V2, ID, 7),
                        A));
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 100, 209}) // E4
    void refusal_endsTheWatch(int code) {
        assertThat(watch("/foo", 5).after(refused(code, 0)).state().phase())
                .isEqualTo(new Phase.Ended(new WatchEnd.Refused(error(code, 0), A)));
        assertThat(Watches.begin("/foo", WatchOptions.none())
                        .after(new ReadEnd.Refused(error(code, 0), A))
                        .state()
                        .phase())
                .isEqualTo(new Phase.Ended(new WatchEnd.Refused(error(code, 0), A)));
    }

    @Test // W4
    void clearedWatcher_isOpenedAgain() {
        assertAsksAgain(open(watch("/foo", 5), 9).after(refused(400, 9)), 6);
    }

    @Test // E3
    void threeInvalidResponses_endTheWatch() {
        PollingState twice = watch("/foo", 5)
                .after(new PollEnd.Invalid(invalidResponse()))
                .state()
                .after(new PollEnd.Invalid(invalidResponse()))
                .state();

        assertPolls(twice, 6, Target.ANOTHER_ENDPOINT, 2);
        assertThat(twice.after(new PollEnd.Invalid(invalidResponse())).state().phase())
                .isEqualTo(new Phase.Ended(new WatchEnd.Invalid(invalidResponse())));
        PollingState recovered = open(twice, 9).after(timeUp()).state();
        assertAsksAgain(recovered.after(new PollEnd.Invalid(invalidResponse())), 6);
    }

    @Test // E3
    void threeInvalidReads_endTheWatch() {
        PollingState reading = Watches.begin("/foo", WatchOptions.none());
        PollingState twice = reading.after(new ReadEnd.Invalid(invalidResponse()))
                .state()
                .after(new ReadEnd.Invalid(invalidResponse()))
                .state();

        assertThat(twice.phase()).isEqualTo(new Phase.Reading(Purpose.START));
        assertThat(twice.failures().count()).isEqualTo(2);
        assertThat(twice.after(new ReadEnd.Invalid(invalidResponse())).state().phase())
                .isInstanceOf(Phase.Ended.class);
    }

    @Test // W11
    void position_advancesWithoutEvents() {
        PollingState once = open(watch("/foo", 5), 900).after(timeUp()).state();
        PollingState later = open(once, 950).after(timeUp()).state();

        assertThat(later.position()).hasToString("v2:c1@900");
        assertPolls(Watches.begin("/foo", WatchOptions.from(later.position())), 901, Target.SAME_ENDPOINT, 0);
    }

    @Test // W6
    void clearedHistory_isCheckedByAQuorumRead() {
        assertReads(watch("/foo", 5).after(refused(401, 2_000)), Purpose.HISTORY_CLEARED);
    }
}
