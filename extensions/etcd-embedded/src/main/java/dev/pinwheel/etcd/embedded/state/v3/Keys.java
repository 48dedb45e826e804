package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** All keys with their revisions, sorted in byte order. */
final class Keys {
    private final NavigableMap<Bytes, Revisions> all;

    Keys() {
        this(new TreeMap<>());
    }

    private Keys(NavigableMap<Bytes, Revisions> all) {
        this.all = all;
    }

    /** Returns the value of a key at a revision of the store; empty if it did not exist then. */
    Optional<KeyValue> at(Bytes key, long revision) {
        return Optional.ofNullable(all.get(key)).flatMap(revisions -> revisions.at(revision));
    }

    /**
     * Returns the revisions of each key in a range, including deleted keys. See {@link Range} for the meaning of
     * {@code rangeEnd}.
     */
    Collection<Revisions> in(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return Optional.ofNullable(all.get(key)).map(List::of).orElse(List.of());
        }
        return Interval.of(key, rangeEnd).of(all).values();
    }

    /**
     * Returns the first revision at or after {@code revision} that changes a key in the interval, or
     * {@code Long.MAX_VALUE} if there is none.
     */
    long nextChange(Interval interval, long revision) {
        return interval.of(all).values().stream()
                .mapToLong(revisions -> revisions.nextChange(revision))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns a key's revisions, creating an empty entry if the key is new. */
    Revisions revisionsOf(Bytes key) {
        return all.computeIfAbsent(key, _ -> new Revisions());
    }

    /** Removes the revisions that {@code changes} replaced or deleted. */
    void compact(List<KeyValue> changes, long revision) {
        for (KeyValue change : changes) {
            // Creating a key does not supersede an earlier revision, so there is nothing to remove.
            if (!change.isCreation()) {
                Optional.ofNullable(all.get(change.key()))
                        .filter(revisions -> !revisions.compact(revision))
                        .ifPresent(_ -> all.remove(change.key()));
            }
        }
    }

    void forEach(Consumer<Revisions> action) {
        all.values().forEach(action);
    }

    /** Returns a hash of the revisions up to {@code last}. */
    int hash(long last) {
        CRC32C hash = new CRC32C();
        hash.update('k'); // Seed the hash so that, as in etcd, an empty store does not hash to 0.
        for (Revisions revisions : all.values()) {
            for (KeyValue revision : revisions.all()) {
                if (revision.modRevision() <= last) {
                    hash.update(revision.key().toByteArray());
                    hash.update(revision.value().toByteArray());
                    hash.update(ByteBuffer.allocate(4 * Long.BYTES)
                            .putLong(revision.createRevision())
                            .putLong(revision.modRevision())
                            .putLong(revision.version())
                            .putLong(revision.lease())
                            .flip());
                }
            }
        }
        return (int) hash.getValue();
    }

    Keys copy() {
        NavigableMap<Bytes, Revisions> copy = new TreeMap<>(all);
        copy.replaceAll((_, revisions) -> revisions.copy());
        return new Keys(copy);
    }
}
