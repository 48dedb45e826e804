package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.DateTimeException;
import java.time.Instant;
import net.javacrumbs.shedlock.support.LockException;

/** The value of a ShedLock lock. This is a stored format: two times in ISO 8601 and the owner, separated by spaces. */
public record JobRun(Instant atLeastUntil, Instant atMostUntil, String owner) {

    public static JobRun parse(KeyValue entry) {
        String[] parts = entry.value().split(" ", 3);
        if (parts.length < 3) {
            throw foreign(entry);
        }
        try {
            return new JobRun(Instant.parse(parts[0]), Instant.parse(parts[1]), parts[2]);
        } catch (DateTimeException quotesTheValue) { // Omit the cause, which quotes a possibly secret value.
            throw foreign(entry);
        }
    }

    private static LockException foreign(KeyValue entry) {
        return new LockException("key " + entry.keyBytes()
                + " is not an EtcdLockProvider lock. Delete it, or use a different lock prefix");
    }

    public String toText() {
        return atLeastUntil + " " + atMostUntil + " " + owner;
    }
}
