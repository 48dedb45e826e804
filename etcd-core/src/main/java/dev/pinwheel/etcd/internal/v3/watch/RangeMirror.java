package dev.pinwheel.etcd.internal.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.engine.BackgroundWork;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.observe.UnclosedResources;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The application's handle to a mirror. If the application forgets to close a mirror without listeners, the client
 * closes it.
 */
final class RangeMirror implements Mirror {
    private final MirrorWatch watch;
    private final MirrorStore store;
    private final Calls calls;
    private final ChangeListeners listeners;
    private final UnclosedResources.Tracking tracking;

    /**
     * Creates a mirror whose entries are loaded.
     *
     * @param calls supplies the deadline of {@link #await(WatchPosition)} and {@link #awaitListeners}
     */
    RangeMirror(MirrorWatch watch, Calls calls, UnclosedResources unclosed, Throwable openedHere) {
        this.watch = watch;
        this.store = watch.store();
        this.calls = calls;
        this.listeners = new ChangeListeners(store, calls.callbacks(), calls.timer(), calls.events());
        this.tracking =
                unclosed.track(this, watch.toString(), () -> !watch.store().isClosed(), watch::close, openedHere);
    }

    @Override
    public Optional<KeyValue> get(String key) {
        return store.state().entries().find(Bytes.utf8(key));
    }

    @Override
    public List<KeyValue> entries() {
        return store.state().entries();
    }

    @Override
    public List<KeyValue> entries(KeyRange part) {
        return store.state().entries().in(requireNonNull(part, "part"));
    }

    @Override
    public Contents contents() {
        return store.contents();
    }

    @Override
    public Duration age() {
        store.requireOpen();
        return watch.age();
    }

    @Override
    public void onChange(Consumer<List<KeyValue>> listener) {
        listeners.add(requireNonNull(listener, "listener"));
        markInUse();
    }

    @Override
    public CompletableFuture<Void> onKeyChanges(Consumer<Changes> listener) {
        requireNonNull(listener, "listener");
        CompletableFuture<Void> end =
                new KeyListener(store, listener, calls.callbacks(), calls.timer(), calls.events()).start();
        markInUse();
        return end;
    }

    /**
     * Disables leak detection, which would close this mirror once it is unreachable. An application that has added a
     * listener is still using the mirror, even if it keeps no reference to it.
     */
    private void markInUse() {
        try {
            tracking.closed();
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void await(WatchPosition position) {
        await(reaching(position));
    }

    @Override
    public void awaitListeners(WatchPosition position) {
        if (store.progress().isCalledFromListener()) {
            throw new IllegalStateException("a listener of " + watch + " must not call awaitListeners, because it would"
                    + " wait for itself. Call it from another thread, or use await");
        }
        Steps<Void> reaching = reaching(position);
        await(BackgroundWork.bounded("waiting for " + watch + " to connect", watch::whenConnected)
                .then(_ -> reaching)
                .then(_ -> BackgroundWork.bounded(
                        "waiting for the listeners of " + watch + " to handle " + position,
                        () -> store.progress().whenHandled(store.version(), position.revision()))));
    }

    /** Checks the position, and returns steps that wait for the mirror to reach it. */
    private Steps<Void> reaching(WatchPosition position) {
        store.requireOpen();
        String cluster = watch.position().clusterId();
        boolean isSameCluster =
                position.clusterId().isEmpty() || position.clusterId().equals(cluster);
        if (position.api() != ApiVersion.V3 || !isSameCluster) {
            throw new IllegalArgumentException("position must be a v3 position of cluster " + cluster + ": " + position
                    + ". Use the position of a response or event from this client");
        }
        return BackgroundWork.bounded(
                "waiting for " + watch + " to reach " + position, () -> watch.whenReached(position.revision()));
    }

    private void await(Steps<Void> steps) {
        try {
            calls.await(steps);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void close() {
        tracking.closed();
        watch.close();
    }
}
