package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.races.Race.atOnce;
import static dev.pinwheel.etcd.races.Race.expect;
import static dev.pinwheel.etcd.races.Race.explore;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that a call ends exactly once if it is cancelled while it moves from one wait to the next. */
class CancellationRacesTest {

    @Test
    void cancelRacesWithTwoWaits_callEndsOnce() {
        explore(() -> {
            AtomicInteger ends = new AtomicInteger();
            Cancellation cancellation = new Cancellation(_ -> {});
            Runnable secondWait = () -> cancellation.beginWait(() -> {}, _ -> ends.incrementAndGet());
            Runnable endFirstWait = cancellation.beginWait(secondWait, _ -> ends.incrementAndGet());

            atOnce(endFirstWait, () -> cancellation.cancel("the test wants it"));

            expect(ends.get(), 1, "ends of the call");
        });
    }
}
