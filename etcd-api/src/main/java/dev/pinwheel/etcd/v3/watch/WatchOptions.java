package dev.pinwheel.etcd.v3.watch;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Where a watch starts, and what it delivers. Immutable: each method returns a new object.
 *
 * <pre>{@code
 * WatchOptions options = WatchOptions.from(stored).snapshotAfterGap().withPrevious();
 * }</pre>
 *
 * <p>A cluster keeps its history only until it is compacted. If a watch needs older changes, they are lost: it ends
 * with a {@link dev.pinwheel.etcd.WatchGapException}, or continues with a {@link WatchEvent.Snapshot} if it was asked
 * to.
 */
public final class WatchOptions {
    private final Optional<WatchPosition> start;
    private final Set<Choice> choices;

    private enum Choice {
        SNAPSHOT_AT_START,
        SNAPSHOT_AFTER_GAP,
        WITHOUT_PUTS,
        WITHOUT_DELETES,
        WITH_PREVIOUS
    }

    private WatchOptions(Optional<WatchPosition> start, Set<Choice> choices) {
        this.start = start;
        this.choices = Set.copyOf(choices);
    }

    /**
     * Reads the store's current revision, and starts with the first change after it. The blocking {@code watch} returns
     * after that read. The asynchronous methods return before it, but the client holds back its writes until the read
     * completes. Either way, the watch delivers every write that the same client starts after {@code watch}, or a
     * publisher's {@code subscribe}, has returned.
     *
     * <p>An asynchronous watch can miss writes that another client makes right after the method returns. If you need
     * those writes, or want to avoid one read per watch when opening thousands, read once and start {@link #from from}
     * that read's position.
     */
    public static WatchOptions fromNow() {
        return new WatchOptions(Optional.empty(), Set.of());
    }

    /** Starts with a {@link WatchEvent.Snapshot} of the range, and delivers another if changes were lost. */
    public static WatchOptions fromSnapshot() {
        return fromNow().with(Choice.SNAPSHOT_AT_START).snapshotAfterGap();
    }

    /**
     * Resumes after a read, an event or a stored position. If the position is from a different cluster, the watch
     * starts with a gap.
     *
     * <p>A watch that starts in the past waits up to 100 ms for its first events, because etcd reads its history at
     * that interval.
     *
     * @throws IllegalArgumentException if the position is from the v2 API
     */
    public static WatchOptions from(WatchPosition position) {
        requireNonNull(position, "position");
        if (position.api() != ApiVersion.V3) {
            throw new IllegalArgumentException(
                    "a v3 watch cannot start from a v2 position: " + position + ". Use a position from the v3 API");
        }
        return new WatchOptions(Optional.of(position), Set.of());
    }

    /**
     * Starts with the first change after a revision, in whichever cluster responds. A revision that the cluster has not
     * reached yet leads to a gap, because the cluster must have been restored from a backup.
     *
     * @param revision the last revision to skip, such as a read's revision
     * @throws IllegalArgumentException if the revision is negative
     */
    public static WatchOptions after(long revision) {
        return from(new WatchPosition(ApiVersion.V3, "", revision));
    }

    /**
     * Delivers a {@link WatchEvent.Snapshot} if changes were lost, instead of ending the watch. By default, only a
     * watch {@link #fromSnapshot()} does this.
     */
    @CheckReturnValue
    public WatchOptions snapshotAfterGap() {
        return with(Choice.SNAPSHOT_AFTER_GAP);
    }

    /**
     * Filters out put events. By default, a watch delivers them.
     *
     * @throws IllegalArgumentException if delete events are also filtered out
     */
    @CheckReturnValue
    public WatchOptions withoutPuts() {
        return with(Choice.WITHOUT_PUTS);
    }

    /**
     * Filters out delete events. By default, a watch delivers them.
     *
     * @throws IllegalArgumentException if put events are also filtered out
     */
    @CheckReturnValue
    public WatchOptions withoutDeletes() {
        return with(Choice.WITHOUT_DELETES);
    }

    /** Includes the key's previous entry in each event. By default, it is omitted. */
    @CheckReturnValue
    public WatchOptions withPrevious() {
        return with(Choice.WITH_PREVIOUS);
    }

    private WatchOptions with(Choice choice) {
        Set<Choice> more = EnumSet.of(choice);
        more.addAll(choices);
        if (more.containsAll(Set.of(Choice.WITHOUT_PUTS, Choice.WITHOUT_DELETES))) {
            throw new IllegalArgumentException(
                    "a watch cannot exclude both puts and deletes, because it would receive no events");
        }
        return new WatchOptions(start, more);
    }

    /** Returns the position after which the watch starts; empty to start now. */
    public Optional<WatchPosition> start() {
        return start;
    }

    /** Returns whether the first event is a snapshot. */
    public boolean hasSnapshotAtStart() {
        return choices.contains(Choice.SNAPSHOT_AT_START);
    }

    /** Returns whether the watch continues with a snapshot if changes were lost. */
    public boolean hasSnapshotAfterGap() {
        return choices.contains(Choice.SNAPSHOT_AFTER_GAP);
    }

    /** Returns whether the watch delivers writes. */
    public boolean hasPuts() {
        return !choices.contains(Choice.WITHOUT_PUTS);
    }

    /** Returns whether the watch delivers deletions. */
    public boolean hasDeletes() {
        return !choices.contains(Choice.WITHOUT_DELETES);
    }

    /** Returns whether events include the previous entry. */
    public boolean hasPrevious() {
        return choices.contains(Choice.WITH_PREVIOUS);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WatchOptions that && start.equals(that.start) && choices.equals(that.choices);
    }

    @Override
    public int hashCode() {
        return start.hashCode() + choices.hashCode();
    }

    /** Returns a one-line description. */
    @Override
    public String toString() {
        return "WatchOptions[" + start.map(from -> "from " + from).orElse("from now")
                + choices.stream()
                        .sorted()
                        .map(choice ->
                                ", " + choice.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                        .collect(Collectors.joining())
                + "]";
    }
}
