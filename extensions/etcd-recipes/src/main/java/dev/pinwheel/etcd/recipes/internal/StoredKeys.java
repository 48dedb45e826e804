package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.support.internal.LockKeys;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Key naming and parsing shared by all recipes. */
final class StoredKeys {
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");

    private StoredKeys() {}

    static Put put(String key, long lease) {
        return Put.of(key, process()).withLease(lease);
    }

    /**
     * Returns the value stored in keys, which shows operators who owns them. No recipe reads it. It is not a constant,
     * because Quarkus runs static initializers in the process that builds a native image.
     */
    private static String process() {
        return ProcessHandle.current().pid() + "@" + Objects.requireNonNullElse(System.getenv("HOSTNAME"), "unknown");
    }

    /** Returns the key that is named after a lease. */
    static String of(String prefix, long lease) {
        return prefix + Long.toHexString(lease);
    }

    /** Returns whether an entry is named after its lease. */
    static boolean isOfItsLease(String prefix, KeyValue entry) {
        return entry.leaseId() != 0 && entry.keyBytes().equals(Bytes.utf8(of(prefix, entry.leaseId())));
    }

    /** Returns the entry's permit or shard number, or empty if it is not a leased, numbered key under the prefix. */
    static OptionalInt numberOf(String prefix, KeyValue entry) {
        String rest = after(prefix, entry);
        return entry.leaseId() != 0 && NUMBER.matcher(rest).matches()
                ? OptionalInt.of(Integer.parseInt(rest))
                : OptionalInt.empty();
    }

    /** Returns what follows the prefix in a key, or an empty string if the key lacks the prefix. */
    static String after(String prefix, KeyValue entry) {
        String key = text(entry.keyBytes());
        return key.startsWith(prefix) ? key.substring(prefix.length()) : "";
    }

    /** Decodes leniently, because another application may have written bytes that are not valid UTF-8. */
    static String text(Bytes bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.UTF_8);
    }

    /**
     * Returns a condition that is always true, and makes every member check that the user may read the range. It takes
     * less of {@code --max-txn-ops} than the checks that the client would add for a get of that range (K3.10).
     */
    static Condition readable(KeyRange range) {
        return Condition.modRevision(range).isNot(Long.MAX_VALUE);
    }

    /** Reads the newest keys of a range that were created before a revision. */
    static Get newest(KeyRange range, long before, int limit) {
        return Get.range(range)
                .createdBetween(0, before - 1)
                .sortBy(Get.SortKey.CREATE_REVISION, Get.SortOrder.DESCENDING)
                .limit(limit);
    }

    /**
     * Returns the exception for an unrelated key under a recipe's prefix, which could otherwise block the recipe
     * forever.
     */
    static RefusedException foreign(Object recipe, KeyValue entry) {
        return new RefusedException(
                RefusedException.Reason.ALREADY_EXISTS,
                "key " + entry.keyBytes() + " is under the prefix used by " + recipe + ", but does not belong to it. "
                        + LockKeys.remedyFor(entry));
    }
}
