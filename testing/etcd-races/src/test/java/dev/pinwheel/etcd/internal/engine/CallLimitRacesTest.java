package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.races.Race.atOnce;
import static dev.pinwheel.etcd.races.Race.expect;
import static dev.pinwheel.etcd.races.Race.explore;

import dev.pinwheel.etcd.internal.engine.CallLimit.Permit;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that {@link CallLimit} never leaks a permit, and never leaves a call waiting while a permit is free. */
class CallLimitRacesTest {

    @Test
    void threeCalls_forOnePermit_runInTurn() {
        explore(() -> {
            CallLimit limit = new CallLimit(1);
            int[] count = {0};
            Runnable caller = () -> {
                Permit permit = limit.permit();
                Semaphore started = new Semaphore(0);
                permit.acquire(started::release, started::release);
                started.acquireUninterruptibly();
                count[0]++;
                permit.release();
            };

            atOnce(caller, caller, caller);

            expect(count[0], 3, "calls");
            expect(limit.free(), 1, "free permits");
        });
    }

    @Test
    void cancelRacesWithRelease_callStartsOrStops() {
        explore(() -> {
            CallLimit limit = new CallLimit(1);
            Permit first = limit.permit();
            Permit second = limit.permit();
            AtomicInteger ends = new AtomicInteger();
            Runnable call = () -> {
                ends.incrementAndGet();
                second.release();
            };
            first.acquire(() -> {}, () -> {});
            second.acquire(call, call);

            atOnce(first::release, () -> ends.addAndGet(second.stopWaiting() ? 1 : 0));

            expect(ends.get(), 1, "ends of the second call");
            expect(limit.free(), 1, "free permits");
            expect(limit.waiting(), 0, "waiting calls");
        });
    }
}
