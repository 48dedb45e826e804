package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A v2 store: the tree of nodes, the index, the history and the watchers.
 *
 * <p>It is deterministic: two stores that apply the same operations at the same times have the same content. Not
 * thread-safe.
 */
public final class Store {
    private final Watchers watchers = new Watchers();
    private Tree tree = new Tree();
    private History history = new History();
    private Statistics statistics = new Statistics();
    private long index;

    /** Creates an empty store at the index that a new cluster has. */
    public Store(long index) {
        for (long change = 1; change <= index; change++) {
            countInternalChange();
        }
    }

    /** Expires nodes, then applies an operation. */
    public Outcome execute(Operation operation, Instant now) {
        List<Event> expired = new ArrayList<>();
        List<Delivery> deliveries = new ArrayList<>();
        expire(now, expired, deliveries);
        OperationResult result = apply(operation, now, deliveries);
        return new Outcome(List.copyOf(expired), result, List.copyOf(deliveries));
    }

    /** Reads a node without removing expired nodes first. */
    public OperationResult read(Get read, Instant now) {
        return apply(read, now, new ArrayList<>());
    }

    /** Returns whether {@link #expire} would remove a node. */
    public boolean hasExpired(Instant now) {
        return tree.nextExpired(now).isPresent();
    }

    /** Removes expired nodes, and returns the events for watchers. */
    public List<Delivery> expire(Instant now) {
        List<Delivery> deliveries = new ArrayList<>();
        expire(now, new ArrayList<>(), deliveries);
        return List.copyOf(deliveries);
    }

    /** Looks for an event in the history. If there is none, adds a watcher. */
    public Registration watch(WatchRequest watch) {
        long since = watch.since().orElse(index + 1);
        try {
            Optional<Event> found = history.firstFor(watch, since);
            return found.isPresent()
                    ? new Registration.Found(found.get(), index)
                    : new Registration.Waiting(watchers.add(watch, since), index);
        } catch (KeysException refused) {
            return new Registration.Refused(refused.at(index));
        }
    }

    /** Removes a watcher, if there is one with this id. */
    public void unwatch(long watcher) {
        watchers.remove(watcher);
    }

    /**
     * Replaces the contents with a copy of another store's. Like etcd, keeps the watchers but does not send them the
     * events that they missed.
     */
    public void recoverFrom(Store snapshot) {
        tree = snapshot.tree.copy();
        history = snapshot.history.copy();
        statistics = snapshot.statistics.copy();
        index = snapshot.index;
    }

    /** Consumes an index for a change that has no event, such as a member starting or a TTL refresh. */
    public void countInternalChange() {
        index++;
        history.addSilent(index);
    }

    /** Increments a statistic for an operation that etcd performs internally. */
    public void count(Counter counter) {
        statistics.count(counter);
    }

    public Map<Counter, Long> counts() {
        return statistics.counts(watchers.count());
    }

    private OperationResult apply(Operation operation, Instant now, List<Delivery> deliveries) {
        try {
            Change change = operation.applyTo(tree, new Moment(now, index + 1));
            record(change, deliveries);
            statistics.countSuccess(operation);
            return new OperationResult.Done(change.event(), index);
        } catch (KeysException refused) {
            KeysError error = refused.at(index);
            statistics.countRefusal(operation, error.code());
            return new OperationResult.Refused(error);
        }
    }

    private void record(Change change, List<Delivery> deliveries) {
        switch (change) {
            case Change.Changed(var event, var removed) -> {
                index++;
                history.add(event);
                deliveries.addAll(watchers.deliver(event, removed));
            }
            case Change.Refreshed _ -> countInternalChange();
            case Change.Read _ -> {}
        }
    }

    private void expire(Instant now, List<Event> events, List<Delivery> deliveries) {
        for (Optional<TreeEntry> due = tree.nextExpired(now); due.isPresent(); due = tree.nextExpired(now)) {
            TreeEntry entry = due.get();
            Node previous = entry.snapshot(now);
            removeExisting(entry);
            Event event = Event.changed(Action.EXPIRE, entry.removedAt(index + 1), previous);
            record(new Change.Changed(event, entry.keys()), deliveries);
            statistics.count(Counter.EXPIRE_COUNT);
            events.add(event);
        }
    }

    private void removeExisting(TreeEntry entry) {
        try {
            tree.remove(entry);
        } catch (KeysException impossible) {
            throw new IllegalStateException("expired node is missing from the tree: " + entry.key(), impossible);
        }
    }
}
