package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a change of a mirror checks only the waiters that it completes, and one more. */
class OrderedWaitersTest {
    private final OrderedWaiters<Integer> waiters = new OrderedWaiters<>(Integer::compare);
    private final List<Integer> checked = new ArrayList<>();

    private void reach(int revision) {
        waiters.completeWhile(goal -> {
            checked.add(goal);
            return goal <= revision;
        });
    }

    @Test
    void completeWhile_stopsAtTheFirstGoalThatIsNotReached() {
        List<CompletableFuture<Void>> futures =
                Stream.of(9, 2, 7, 2, 5, 8).map(waiters::add).toList();

        reach(2);
        reach(5);

        assertThat(checked).containsExactly(2, 2, 5, 5, 7);
        assertThat(futures).map(CompletableFuture::isDone).containsExactly(false, true, false, true, true, false);
    }

    @Test
    void cancelledWaiter_isForgotten() {
        waiters.add(1).cancel(true);

        reach(0);

        assertThat(checked).isEmpty();
    }
}
