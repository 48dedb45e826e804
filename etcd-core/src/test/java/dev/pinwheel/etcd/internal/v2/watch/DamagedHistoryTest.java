package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertHandsOut;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertPolls;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.assertReads;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.change;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.file;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.found;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.open;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.removed;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.set;
import static dev.pinwheel.etcd.internal.v2.watch.Watches.watch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import dev.pinwheel.etcd.v2.keys.Action;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests corrupt events in a follower's history, as observed on etcd 3.4.23 after the follower loaded a snapshot. */
class DamagedHistoryTest {

    static Stream<PollEnd.Event> damaged() {
        return Stream.of(
                change(Action.SET, file("/foo", 7), file("/bar", 3)),
                change(Action.UPDATE, file("/foo", 7), file("/foo/x", 3)),
                change(Action.CREATE, file("/foo", 7), file("/foo", 3)),
                change(Action.DELETE, file("/foo", 7), file("/foo", 3)),
                change(Action.EXPIRE, file("/foo", 7), file("/foo", 3)),
                change(Action.COMPARE_AND_DELETE, file("/foo", 7), file("/foo", 3)));
    }

    static Stream<PollEnd.Event> sound() {
        return Stream.of(
                set("/foo", 7),
                change(Action.SET, file("/foo", 7), file("/foo", 3)),
                new PollEnd.Event(Action.CREATE, file("/foo", 7), Optional.empty()),
                change(Action.DELETE, removed("/foo", 7), file("/foo", 3)),
                change(Action.EXPIRE, removed("/foo", 7), file("/foo", 3)));
    }

    @ParameterizedTest
    @MethodSource("damaged") // W3
    void damagedEvent_isPolledAtAnotherEndpoint(PollEnd.Event event) {
        PollingStep step = open(watch("/foo", 5), 9).after(event);

        assertThat(step.event()).isEmpty();
        assertPolls(step.state(), 6, Target.ANOTHER_ENDPOINT, 1);
    }

    @ParameterizedTest
    @MethodSource("sound")
    void intactEvent_isDelivered(PollEnd.Event event) {
        assertHandsOut(open(watch("/foo", 5), 9).after(event), 7);
    }

    @Test // W6
    void damageEverywhere_isAGap_unlessTheKeyIsOlder() {
        PollEnd.Event damaged = change(Action.CREATE, file("/foo", 7), file("/foo", 3));
        PollingState watch = watch("/foo", 5);
        watch = open(watch, 9).after(damaged).state();
        watch = open(watch, 9).after(damaged).state();
        PollingStep third = open(watch, 9).after(damaged);

        assertReads(third, Phase.Purpose.HISTORY_CLEARED);
        assertThat(third.state().after(found(9, file("/foo", 7))).state().phase())
                .isInstanceOfSatisfying(
                        Phase.Ended.class,
                        ended -> assertThat(ended.end()).isInstanceOfSatisfying(WatchEnd.Gap.class, gap -> {
                            assertThat(gap.from()).isEqualTo(6);
                            assertThat(gap.reason()).isEqualTo(GapReason.HISTORY_CLEARED);
                        }));
        assertThat(third.state().after(found(9, file("/foo", 5))).state().next())
                .isEqualTo(10);
    }
}
