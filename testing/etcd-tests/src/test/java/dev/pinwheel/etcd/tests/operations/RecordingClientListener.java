package dev.pinwheel.etcd.tests.operations;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.GapReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records a client's state change events. */
final class RecordingClientListener implements ClientListener {
    private final List<String> events = new CopyOnWriteArrayList<>();

    /** Waits until exactly these events have been recorded, in any order, and then clears them. */
    void expect(String... expected) {
        await().untilAsserted(() -> assertThat(events).containsExactlyInAnyOrder(expected));
        List.of(expected).forEach(events::remove);
    }

    @Override
    public void unavailable(Duration since, String reason) {
        events.add("unavailable");
    }

    @Override
    public void available(Duration after) {
        events.add("available");
    }

    @Override
    public void leaseLost(long id, Duration ttl, String reason) {
        events.add("leaseLost");
    }

    @Override
    public void registrationLost(String key, String reason) {
        events.add("registrationLost " + key);
    }

    @Override
    public void registrationRestored(String key) {
        events.add("registrationRestored " + key);
    }

    @Override
    public void lockLost(String name, String reason) {
        events.add("lockLost " + name);
    }

    @Override
    public void watchGap(String range, GapReason reason) {
        events.add("watchGap " + reason);
    }
}
