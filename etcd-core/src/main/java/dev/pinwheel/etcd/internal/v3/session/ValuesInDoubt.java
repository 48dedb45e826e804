package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/**
 * The values of a key's failed updates that may still be applied. Stores digests, because values can be large.
 * Immutable.
 *
 * @param digests the SHA-256 digest of each value, oldest first
 */
record ValuesInDoubt(List<Bytes> digests) {
    static final ValuesInDoubt NONE = new ValuesInDoubt(List.of());

    /** Limits the digests to 32 KiB per key, however long an outage lasts. */
    private static final int MAX_VALUES = 1024;

    /**
     * Adds a value. At the limit, evicts one from the middle, because the oldest and newest are the most likely to be
     * applied: a stalled member applies the earliest write that it received, and the latest writes reach the cluster as
     * it recovers.
     */
    ValuesInDoubt with(Bytes value) {
        Bytes digest = digestOf(value);
        if (digests.contains(digest)) {
            return this;
        }
        List<Bytes> more = new ArrayList<>(digests);
        if (more.size() == MAX_VALUES) {
            more.remove(MAX_VALUES / 2);
        }
        more.add(digest);
        return new ValuesInDoubt(List.copyOf(more));
    }

    boolean isEmpty() {
        return digests.isEmpty();
    }

    boolean contains(Bytes value) {
        return !isEmpty() && digests.contains(digestOf(value));
    }

    private static Bytes digestOf(Bytes value) {
        try {
            return Bytes.of(MessageDigest.getInstance("SHA-256").digest(value.toByteArray()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }
}
