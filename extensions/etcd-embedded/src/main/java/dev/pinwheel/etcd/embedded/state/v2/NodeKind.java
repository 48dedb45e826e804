package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The kind of a node. */
public enum NodeKind {
    FILE,
    DIRECTORY;

    // An expiration before this time means that the TTL overflowed, in which case etcd creates a permanent node.
    private static final Instant EARLIEST_EXPIRATION = Instant.parse("2000-01-01T00:00:00Z");

    // A test's clock may be earlier than that. An expiration then counts as an overflow only if it is this far in the
    // past, so that a key still expires if its TTL ran out before the write was applied.
    private static final Duration MAX_OVERDUE = Duration.ofDays(365);

    /** Creates a node, and returns it for the response. */
    Node create(Tree tree, Key key, Bytes value, Optional<Instant> expiration, Moment moment) throws KeysException {
        TreeEntry entry = this == FILE
                ? new FileEntry(key, value, moment.nextIndex())
                : new DirectoryEntry(key, moment.nextIndex());
        tree.insert(entry, expiration.filter(end -> !hasOverflowed(end, moment.now())));
        return entry.snapshot(moment.now());
    }

    private static boolean hasOverflowed(Instant expiration, Instant now) {
        return expiration.isBefore(EARLIEST_EXPIRATION)
                && expiration.plus(MAX_OVERDUE).isBefore(now);
    }
}
