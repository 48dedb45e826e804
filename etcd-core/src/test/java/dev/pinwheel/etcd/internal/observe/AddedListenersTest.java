package dev.pinwheel.etcd.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests adding and removing listeners while events are still queued on the executor (O3.2). */
class AddedListenersTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ClientEvents events = new ClientEvents(List.of(), tasks::add, List::of, new SystemRuntime());
    private final List<String> heard = new ArrayList<>();
    private final ClientListener listener = new ClientListener() {
        @Override
        public void unavailable(Duration since, String reason) {
            heard.add(reason);
        }

        @Override
        public void available(Duration after) {
            heard.add("available");
        }
    };

    private List<String> heard() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return heard;
    }

    @Test
    void addedDuringAnOutage_hearsItsBeginAndEnd() {
        events.unavailable(Duration.ofSeconds(5), "first");
        events.add(listener);
        assertThat(heard()).containsExactly("first");

        events.available(Duration.ofSeconds(9));
        assertThat(heard()).containsExactly("first", "available");
    }

    @Test
    void outageEndsBeforeItsTurn_hearsOnlyTheNextOne() {
        events.unavailable(Duration.ofSeconds(5), "first");
        events.add(listener);
        events.available(Duration.ofSeconds(9));
        events.unavailable(Duration.ofSeconds(5), "second");

        assertThat(heard()).containsExactly("second");
    }

    @Test
    void removed_missesTheEventsThatWait() {
        events.add(listener);
        events.add(listener);
        events.unavailable(Duration.ofSeconds(5), "first");
        events.remove(listener);

        assertThat(heard()).isEmpty();
    }
}
