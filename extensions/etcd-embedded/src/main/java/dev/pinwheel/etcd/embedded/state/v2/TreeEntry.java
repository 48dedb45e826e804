package dev.pinwheel.etcd.embedded.state.v2;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A node in the tree. Only {@link Tree} changes its expiration. */
abstract sealed class TreeEntry permits FileEntry, DirectoryEntry {
    private final Key key;
    private final long createdIndex;
    private @Nullable Instant expiration;

    TreeEntry(Key key, long createdIndex) {
        this.key = key;
        this.createdIndex = createdIndex;
    }

    /** Returns a copy of this node and everything below it. */
    abstract TreeEntry copy();

    /** Returns the content without children. */
    abstract Node.Content content();

    /** Returns the content to show in a deletion event. */
    abstract Node.Content contentWhenRemoved();

    abstract long modifiedIndex();

    /** Returns the keys of this node and of everything below it. */
    abstract List<Key> keys();

    final Key key() {
        return key;
    }

    final long createdIndex() {
        return createdIndex;
    }

    final Optional<Instant> expiration() {
        return Optional.ofNullable(expiration);
    }

    final void expireAt(Optional<Instant> instant) {
        this.expiration = instant.orElse(null);
    }

    final boolean hasExpired(Instant now) {
        return expiration != null && !expiration.isAfter(now);
    }

    /** Returns this node without children. */
    final Node snapshot(Instant now) {
        return snapshot(now, content());
    }

    final Node snapshot(Instant now, Node.Content content) {
        return new Node(key, content, timeToLive(now), modifiedIndex(), createdIndex);
    }

    /**
     * Returns this node with the current operation's index as its modified index. An update event needs this, because
     * directories do not store a modified index.
     */
    final Node snapshotAt(Moment moment) {
        return new Node(key, content(), timeToLive(moment.now()), moment.nextIndex(), createdIndex);
    }

    /** Returns this node as it appears in a deletion event. */
    final Node removedAt(long index) {
        return new Node(key, contentWhenRemoved(), Optional.empty(), index, createdIndex);
    }

    private Optional<TimeToLive> timeToLive(Instant now) {
        return expiration().map(instant -> TimeToLive.until(instant, now));
    }
}
