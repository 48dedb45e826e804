package dev.pinwheel.etcd.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A local copy of a range, which a watch keeps up to date. Reads need no request.
 *
 * <pre>{@code
 * try (Mirror services = etcd.kv().mirror(KeyRange.prefix("services/"))) {
 *     Optional<KeyValue> web = services.get("services/web");
 * }
 * }</pre>
 *
 * <p>The copy always shows the range as it was at one revision: a transaction appears as a whole. While no endpoint
 * responds, the copy stays as it is, and {@link #age()} grows. If the watch ends, for example because the permission to
 * read the range was revoked, every method throws the reason. So a copy that is no longer updated is never mistaken for
 * a current one. The client also tells {@link dev.pinwheel.etcd.ClientListener#mirrorEnded}.
 *
 * <p>A mirror sends a small read every five seconds, to confirm that the copy is current. If the member does not report
 * the watch's progress in time, the mirror also asks etcd to compare the range with the copy, for which etcd reads all
 * entries of the range.
 *
 * <p>A large range is loaded in pages of one revision. If etcd compacts that revision meanwhile, the load begins again,
 * and {@link #await} can miss its deadline. So let etcd keep its history for longer than a load takes.
 *
 * <p>If reads show later changes for 30 s while the copy does not move, the mirror loads the range again, and reports a
 * gap.
 *
 * <p>Once a mirror has a listener, it runs until it or its client is closed, even if the application keeps no reference
 * to it. If the application drops a mirror that has never had a listener, the client closes the mirror, and logs where
 * it was opened. Thread-safe.
 */
public interface Mirror extends AutoCloseable {

    /** Returns the entry of a key, if the copy has it. */
    Optional<KeyValue> get(String key);

    /** Returns all entries at one revision, in key order. The list never changes, and costs no copy. */
    List<KeyValue> entries();

    /**
     * Returns the entries of the copy that are in {@code part}, at one revision and in key order. As for {@link #get},
     * the copy has no keys outside of the mirror's range.
     */
    default List<KeyValue> entries(KeyRange part) {
        requireNonNull(part, "part");
        return entries().stream()
                .filter(entry -> part.contains(entry.keyBytes()))
                .toList();
    }

    /**
     * Returns all entries together with their position. A watch {@link WatchOptions#from from} that position delivers
     * exactly the changes that these entries lack.
     */
    default Contents contents() {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement contents(); if it wraps a mirror, pass the call on");
    }

    /**
     * The range as it was at a position.
     *
     * @param entries in key order. Those of a mirror never change, and cost no copy
     * @param position also advances while the entries do not change
     */
    record Contents(List<KeyValue> entries, WatchPosition position) {

        public Contents {
            requireNonNull(entries, "entries");
            requireNonNull(position, "position");
        }
    }

    /** Returns the time since the cluster last confirmed that the copy is current, usually up to five seconds. */
    Duration age();

    /**
     * Calls {@code listener} with all entries, first on this thread and then after changes. If it takes longer than the
     * next change, it skips to the latest entries.
     *
     * <p>After a change the mirror calls its listeners one after the other, in the order in which they were added. So a
     * later one can rely on what an earlier one has done, and a slow one holds up those after it.
     *
     * <p>An exception from the first call is thrown here. Later ones go to
     * {@link dev.pinwheel.etcd.ClientListener#callbackFailed}.
     */
    void onChange(Consumer<List<KeyValue>> listener);

    /**
     * Tells {@code listener} which keys were added, updated and removed.
     *
     * <pre>{@code
     * workers.onKeyChanges(changes -> {
     *     for (KeyChange change : changes.keys()) {
     *         if (change instanceof KeyChange.Removed) {
     *             reassignTasksOf(change.key());
     *         }
     *     }
     * });
     * }</pre>
     *
     * <p>The first call runs on this thread, and has every entry as added, or none if the range is empty. So the
     * listener has the whole range when this method returns. Each later call has the changes of one revision. The calls
     * come in order and one at a time, and may block. They do not hold up the mirror, so {@link #entries} and
     * {@link #await} can be ahead of them.
     *
     * <p>One call has the difference of several revisions after a gap, and when 4 MiB of changes wait for the listener.
     * A key that was deleted and created again meanwhile is removed and added. A key that came and went while the
     * listener or the mirror was behind may not appear. If you need every write, use a watch.
     *
     * <p>An exception from the first call is thrown here, and the listener is not called again. Later ones go to
     * {@link dev.pinwheel.etcd.ClientListener#callbackFailed}, and their changes are not repeated.
     *
     * @return a future that completes when the mirror is closed, and fails with the reason if its watch ends. Cancel it
     *     to remove the listener
     */
    default CompletableFuture<Void> onKeyChanges(Consumer<Changes> listener) {
        throw new UnsupportedOperationException(
                getClass().getName() + " does not implement onKeyChanges(); if it wraps a mirror, pass the call on");
    }

    /**
     * The changes that lead from one state of the range to a later one.
     *
     * @param keys first the removed keys and then the others, each in key order. Only the first call can have none
     * @param isInitial whether this is the first call, with the entries that were there before the listener
     * @param position of the state after these changes
     */
    record Changes(List<KeyChange> keys, boolean isInitial, WatchPosition position) {

        public Changes {
            keys = List.copyOf(keys);
            requireNonNull(position, "position");
        }
    }

    /**
     * Waits until the copy includes a position, such as that of your own write.
     *
     * @throws DeadlineExceededException if that takes longer than the client's deadline
     * @throws IllegalArgumentException if the position is one of the v2 API or of another cluster
     */
    void await(WatchPosition position);

    /** Ends the watch. Every later call throws an {@link IllegalStateException}. */
    @Override
    void close();
}
