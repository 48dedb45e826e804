package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Holds a mirror's entries, and applies watch events to them one whole revision at a time (V5). Thread-safe. */
final class MirrorStore implements Source.Listener<WatchEvent> {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Consumer<Supplier<RuntimeException>> whenEnded;
    private final ListenerProgress progress = new ListenerProgress(this::end);
    private volatile State state;
    private volatile Mirror.Contents contents;
    private volatile boolean isClosed;
    private volatile Optional<Supplier<RuntimeException>> end = Optional.empty();

    /**
     * Buffers a revision's changes until its last one arrives. Used only by {@link #event}, which never runs
     * concurrently.
     */
    private final List<WatchEvent> incomplete = new ArrayList<>();

    /**
     * The entries at one moment.
     *
     * @param position the position of the last revision that changed the entries
     * @param isSnapshot whether the entries come straight from a snapshot, with no changes applied since
     */
    record State(SortedEntries entries, WatchPosition position, boolean isSnapshot, MirrorVersion version) {}

    /**
     * Creates an empty store. The watch's first event is a snapshot, which fills the store.
     *
     * @param whenEnded receives the reason if the watch ends without being cancelled
     */
    MirrorStore(ClientRuntime runtime, Consumer<Supplier<RuntimeException>> whenEnded) {
        WatchPosition start = new WatchPosition(ApiVersion.V3, "", 0);
        this.whenEnded = whenEnded;
        this.state = new State(SortedEntries.NONE, start, true, new MirrorVersion(runtime));
        this.contents = new Mirror.Contents(SortedEntries.NONE, start);
        whenChanged(progress::completeWaiters);
    }

    ListenerProgress progress() {
        return progress;
    }

    /** Returns the entries, or throws as {@link #requireOpen} does. */
    State state() {
        requireOpen();
        return state;
    }

    /**
     * Returns all entries, and the position up to which they are known to be current. Throws if the mirror is no longer
     * updated.
     */
    Mirror.Contents contents() {
        requireOpen();
        return contents;
    }

    /** Returns the position of {@link #contents()}, even after the mirror has ended. */
    WatchPosition position() {
        return contents.position();
    }

    /** Returns the version of the entries, even after the mirror has ended. */
    MirrorVersion version() {
        return state.version();
    }

    /** Records that the entries are current up to {@code position}. Never runs concurrently with {@link #event}. */
    void onProgress(WatchPosition position) {
        contents = new Mirror.Contents(state.entries(), position);
    }

    /** If the mirror has ended, throws the exception that ended it. */
    void requireOpen() {
        if (end.isPresent()) {
            throw end.get().get();
        }
    }

    /** Returns why the mirror ended, or empty if it is still open. */
    Optional<Supplier<RuntimeException>> end() {
        return end;
    }

    /** Returns the entries, or nothing if the mirror is no longer updated. */
    Optional<State> latest() {
        State now = state;
        return isOpen() ? Optional.of(now) : Optional.empty();
    }

    /** Returns whether {@code earlier} is still the current state. */
    @SuppressWarnings("ReferenceEquality") // Every change creates a new State, and equals() is expensive.
    boolean isAt(State earlier) {
        return state == earlier;
    }

    /** Runs an action after each change, and when the mirror ends. The action must not block. */
    void whenChanged(Runnable action) {
        listeners.add(action);
    }

    void forget(Runnable action) {
        listeners.remove(action);
    }

    @Override
    public void event(WatchEvent event) {
        if (event instanceof WatchEvent.Snapshot snapshot) {
            incomplete.clear();
            change(SortedEntries.of(snapshot.entries()), snapshot.position(), true);
            return;
        }
        incomplete.add(event);
        long revision = revision(event);
        if (event.position().revision() == revision) {
            SortedEntries changed = state.entries().after(incomplete);
            incomplete.clear();
            change(changed, event.position(), false);
        }
    }

    private static long revision(WatchEvent event) {
        return switch (event) {
            case WatchEvent.Put put -> put.entry().modRevision();
            case WatchEvent.Delete delete -> delete.revision();
            case WatchEvent.Snapshot snapshot -> snapshot.position().revision();
        };
    }

    private void change(SortedEntries entries, WatchPosition position, boolean isSnapshot) {
        state = new State(entries, position, isSnapshot, state.version().next(position.revision(), isSnapshot));
        onProgress(position);
        listeners.forEach(Runnable::run);
    }

    @Override
    public void ended(Supplier<RuntimeException> reason) {
        end = Optional.of(reason);
        whenEnded.accept(reason);
        listeners.forEach(Runnable::run);
    }

    /** Marks the mirror as closed by the application, and notifies the listeners. */
    void close() {
        if (isOpen()) {
            isClosed = true;
        }
        end = Optional.of(() -> new IllegalStateException("the mirror is closed"));
        listeners.forEach(Runnable::run);
    }

    /** Returns whether the mirror ended because it was closed, rather than because its watch ended first. */
    boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the mirror is still being updated. */
    boolean isOpen() {
        return end.isEmpty();
    }
}
