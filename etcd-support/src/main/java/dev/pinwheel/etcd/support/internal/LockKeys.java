package dev.pinwheel.etcd.support.internal;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Classifies the keys that a lock finds under its prefix, but that are not part of its own queue. */
public final class LockKeys {
    /** Go's {@code RWMutex} names a key after the Unix time in nanoseconds. */
    private static final Pattern TIMESTAMP = Pattern.compile("[0-9]{19}");

    private LockKeys() {}

    /**
     * Returns whether a key belongs to a holder or waiter of a lock or read-write lock with any name. Such a key goes
     * away when that lock is released, so it is worth waiting for.
     *
     * <p>The key of a plain lock has no value. That distinguishes it from an election's candidate and from a service's
     * registration, which are also named after their lease, but stay for as long as their process runs.
     */
    public static boolean isContenderOfAnyLock(KeyValue entry) {
        String key = new String(entry.keyBytes().toByteArray(), StandardCharsets.UTF_8);
        int idStart = key.lastIndexOf('/') + 1;
        String queue = key.substring(0, idStart);
        String id = key.substring(idStart);
        boolean isReadWrite = queue.endsWith("/read/") || queue.endsWith("/write/");
        boolean hasNoValue = entry.valueBytes().length() == 0;
        if (entry.leaseId() == 0) {
            return false;
        }
        if (id.equals(Long.toHexString(entry.leaseId()))) {
            return hasNoValue || isReadWrite;
        }
        return isReadWrite && hasNoValue && TIMESTAMP.matcher(id).matches();
    }

    /**
     * Returns the advice for a key that blocks a queue. Deleting a key that has a lease could take a leadership, permit
     * or shard away from a holder that is still running.
     */
    public static String remedyFor(KeyValue entry) {
        return entry.leaseId() == 0 ? "Use a different name, or delete the key" : "Use a different name";
    }
}
