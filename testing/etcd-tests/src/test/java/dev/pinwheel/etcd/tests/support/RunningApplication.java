package dev.pinwheel.etcd.tests.support;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.UUID;

/**
 * Simulates an application that keeps a watch, a mirror and a lock open during a maintenance procedure. Closing the
 * client closes all three.
 */
public record RunningApplication(EtcdClient client, Watcher watcher, Mirror mirror, Lock lock) {
    public static final String PREFIX = "watched/";

    private static final KeyRange WATCHED = KeyRange.prefix(PREFIX);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Starts the application with a lock TTL that is long enough for a heavily loaded machine. */
    public static RunningApplication start(EtcdClient client) {
        return start(client, Duration.ofMinutes(1));
    }

    public static RunningApplication start(EtcdClient client, Duration ttl) {
        RunningApplication started = new RunningApplication(
                client,
                client.kv().watch(WATCHED),
                client.kv().mirror(WATCHED),
                client.locks().withTtl(ttl).acquire("job"));
        started.assertUndisturbed();
        return started;
    }

    /** Writes a new key under the lock, and checks that both the watch and the mirror see it. */
    public void assertUndisturbed() {
        String key = PREFIX + UUID.randomUUID();
        client.kv().guardedBy(lock).exactlyOnce().put(key, "");
        assertThat(watcher.next(TIMEOUT).map(event -> ((WatchEvent.Put) event).key()))
                .contains(key);
        assertMirrorConverges();
        assertThat(lock.isHeld()).as("the lock is held").isTrue();
    }

    /** Checks that the watch reports a gap, the mirror reloads, and the lock is lost. */
    public void assertNoticesLostHistory() {
        assertThatThrownBy(() -> watcher.next(TIMEOUT)).isInstanceOf(WatchGapException.class);
        assertMirrorConverges();
        await().alias("the lock is lost").until(() -> !lock.isHeld());
    }

    private void assertMirrorConverges() {
        Get.Result stored = client.kv().get(Get.range(WATCHED));
        await().untilAsserted(() -> assertThat(mirror.entries()).isEqualTo(stored.entries()));
    }
}
