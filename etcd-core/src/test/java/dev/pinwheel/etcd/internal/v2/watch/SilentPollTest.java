package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.Watches.A;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.ID;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertAsksAgain;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertHandsOut;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertPolls;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.head;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.nothing;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.open;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.set;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.watch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests how a watch handles a long poll that receives headers but no event (W4). The watch has already processed all
 * changes up to index 5.
 */
class SilentPollTest {
    private static final PollEnd SILENCE = new PollEnd.TimeUp(Duration.ofSeconds(50));

    private final PollingState watch = watch("/foo", 5);

    @Test
    void oneSilentPoll_provesNothing() {
        assertAsksAgain(open(watch, 900).after(SILENCE), 6);
    }

    @Test
    void twoSilentPolls_moveTheWatch() {
        PollingState once = open(watch, 900).after(SILENCE).state();

        PollingStep twice = open(once, 950).after(SILENCE);

        assertAsksAgain(twice, 901);
        assertAsksAgain(open(twice.state(), 990).after(SILENCE), 951);
    }

    @Test
    void secondPollAtSlowerMember_movesTheWatchOnlyAsFarAsThat() {
        PollingState once = open(watch, 900).after(SILENCE).state();

        assertAsksAgain(open(once, 700).after(SILENCE), 701);
    }

    @Test
    void lateEvent_isDeliveredByTheNextPoll() {
        PollingState once = open(watch, 900).after(SILENCE).state();

        PollingStep late = open(once, 900).after(set("/foo", 300));

        assertHandsOut(late, 300);
        assertAsksAgain(open(late.state(), 900).after(SILENCE), 301);
    }

    @Test
    void veryShortSilence_provesNothing() {
        PollingState once = open(watch, 900).after(SILENCE).state();

        assertAsksAgain(open(once, 1_500).after(new PollEnd.TimeUp(Duration.ofMillis(200))), 6);
    }

    @Test
    void brokenConnectionBetweenTwoSilentPolls_changesNothing() {
        PollingState once = open(watch, 900).after(SILENCE).state();
        PollingState broken = open(once, 920)
                .after(new PollEnd.Interrupted(Duration.ofSeconds(30)))
                .state();

        assertThat(broken.next()).isEqualTo(6);
        assertAsksAgain(open(broken, 950).after(SILENCE), 901);
    }

    @Test
    void silenceBehindProxy_provesNothing() {
        PollHead head = new PollHead(A, ID, 900, false, false, Duration.ZERO);
        PollingState once = watch.after(head).state().after(SILENCE).state();

        assertAsksAgain(once.after(head).state().after(SILENCE), 6);
        assertAsksAgain(once.after(head).state().after(new PollEnd.Empty(Duration.ofSeconds(50))), 6);
    }

    @Test
    void silenceOverHttp2_nextPollGoesToAnotherEndpoint() {
        assertPolls(afterHttp2Poll(6), 6, Target.ANOTHER_ENDPOINT, 0);
        // The store is still at index 5, so the watch cannot have missed an event and stays on this endpoint.
        assertPolls(afterHttp2Poll(5), 6, Target.SAME_ENDPOINT, 0);
    }

    private PollingState afterHttp2Poll(long index) {
        PollHead head = new PollHead(A, ID, index, true, true, Duration.ZERO);
        return watch.after(head).state().after(SILENCE).state();
    }

    @Test
    void silentLaggingFollower_isLeft() {
        PollingState slow = watch.after(head(3)).state().after(nothing(20)).state();

        assertPolls(open(slow, 3).after(SILENCE).state(), 6, Target.ANOTHER_ENDPOINT, 0);
    }

    @Test
    void pollEndsEarly_whenTheStoreHasChangedOften() {
        PollingState open = open(watch, 9);
        Duration later = Duration.ofSeconds(1);

        assertThat(open.isOvertaken(9 + 249, later)).isFalse();
        assertThat(open.isOvertaken(9 + 250, later)).isTrue();
        assertThat(open.isOvertaken(9 + 250, Duration.ofMillis(200)))
                .as("its silence would not count")
                .isFalse();
        assertThat(watch.isOvertaken(5_000, later)).as("no poll is open").isFalse();
    }

    @Test
    void pollEndsAtOnce_beforeTheHistoryIsCleared() {
        assertThat(open(watch, 605).pollTime(false)).isEqualTo(Duration.ofSeconds(55));
        assertThat(open(watch, 606).pollTime(false)).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void pollIsShorter_afterABrokenConnection() {
        assertThat(open(watch, 9).pollTime(false)).isEqualTo(Duration.ofSeconds(55));

        PollingState broken = open(watch, 9)
                .after(new PollEnd.Interrupted(Duration.ofSeconds(30)))
                .state();

        assertThat(open(broken, 9).pollTime(false)).isEqualTo(Duration.ofSeconds(10));
    }
}
