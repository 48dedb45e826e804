package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallLimitTest {
    private final List<String> started = new ArrayList<>();

    @Test
    void callsWithoutPermit_startInTheirOrder() {
        CallLimit limit = new CallLimit(2);
        CallLimit.Permit first = taken(limit, "1");
        CallLimit.Permit second = taken(limit, "2");
        taken(limit, "3");
        taken(limit, "4");
        assertThat(started).containsExactly("1 now", "2 now");

        second.release();
        assertThat(started).containsExactly("1 now", "2 now", "3 later");

        first.release();
        assertThat(started).containsExactly("1 now", "2 now", "3 later", "4 later");
    }

    @Test
    void callThatStopsWaiting_isSkipped() {
        CallLimit limit = new CallLimit(1);
        CallLimit.Permit first = taken(limit, "1");
        CallLimit.Permit second = taken(limit, "2");
        taken(limit, "3");

        assertThat(second.stopWaiting()).isTrue();
        assertThat(second.stopWaiting()).as("again").isFalse();
        assertThat(first.stopWaiting()).as("in flight").isFalse();
        second.release();
        first.release();

        assertThat(started).containsExactly("1 now", "3 later");
    }

    @Test
    void releasingTwice_releasesOnePermit() {
        CallLimit limit = new CallLimit(1);
        CallLimit.Permit first = taken(limit, "1");
        taken(limit, "2");
        taken(limit, "3");

        first.release();
        first.release();

        assertThat(started).containsExactly("1 now", "2 later");
    }

    @Test
    void callThatFailsToStart_releasesItsPermit() {
        CallLimit limit = new CallLimit(1);
        assertThatThrownBy(() -> limit.permit().acquire(CallLimitTest::fail, CallLimitTest::fail))
                .isInstanceOf(IllegalStateException.class);
        CallLimit.Permit second = taken(limit, "2");
        limit.permit().acquire(CallLimitTest::fail, CallLimitTest::fail);
        taken(limit, "4");

        second.release(); // This starts the failing third call, whose exception must not escape here.

        assertThat(started).containsExactly("2 now", "4 later");
    }

    private static void fail() {
        throw new IllegalStateException("cannot start");
    }

    @Test
    void manyCallsThatEndAtOnce_doNotNest() {
        CallLimit limit = new CallLimit(1);
        CallLimit.Permit first = taken(limit, "first");
        int[] depth = new int[2];
        IntStream.range(0, 500).forEach(_ -> {
            CallLimit.Permit permit = limit.permit();
            permit.acquire(() -> started.add("at once"), () -> {
                depth[1] = Math.max(depth[1], ++depth[0]);
                permit.release();
                depth[0]--;
            });
        });

        first.release();

        assertThat(depth[1]).isEqualTo(1);
        assertThat(taken(limit, "last")).isNotNull();
        assertThat(started).containsExactly("first now", "last now");
    }

    @Test
    void manyThreads_everyCallStarts_withinTheLimit() throws Exception {
        CallLimit limit = new CallLimit(2);
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        ExecutorService callers = Executors.newFixedThreadPool(4);
        ExecutorService network = Executors.newFixedThreadPool(2);
        try {
            for (int round = 0; round < 5_000; round++) {
                CountDownLatch ended = new CountDownLatch(4);
                for (int i = 0; i < 4; i++) {
                    boolean hasty = i == round % 7;
                    callers.execute(() -> {
                        CallLimit.Permit permit = limit.permit();
                        Runnable start = () -> {
                            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
                            network.execute(() -> {
                                inFlight.decrementAndGet();
                                permit.release();
                                ended.countDown();
                            });
                        };
                        permit.acquire(start, start);
                        if (hasty && permit.stopWaiting()) {
                            ended.countDown();
                        }
                    });
                }
                assertThat(ended.await(20, TimeUnit.SECONDS))
                        .as("round %s", round)
                        .isTrue();
            }
        } finally {
            callers.shutdownNow();
            network.shutdownNow();
        }
        assertThat(most.get()).isBetween(1, 2);
    }

    private CallLimit.Permit taken(CallLimit limit, String name) {
        CallLimit.Permit permit = limit.permit();
        permit.acquire(() -> started.add(name + " now"), () -> started.add(name + " later"));
        return permit;
    }
}
