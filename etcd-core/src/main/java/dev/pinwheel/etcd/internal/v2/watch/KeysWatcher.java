package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.stream.BlockingWatcher;
import dev.pinwheel.etcd.internal.stream.EventSource;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.util.function.Function;

/** The watcher that users of the v2 API get. */
final class KeysWatcher extends BlockingWatcher<WatchEvent> implements Watcher {
    KeysWatcher(ClientRuntime runtime, WatchedKey key, Function<Source.Listener<WatchEvent>, EventSource> opening) {
        super(runtime, "a change to " + key, WatchEvent::position, opening);
    }
}
