package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;

/** Copies a scan's {@link Get} for another range. Sort options are not copied, because scans always use key order. */
final class ScanGets {

    private ScanGets() {}

    /** Returns a read of another range with the same options. */
    static Get withRange(Get get, KeyRange range) {
        Get other = withQuorum(get, range);
        return get.isSerializable() ? other.serializable() : other;
    }

    /** Like {@link #withRange}, but the result is always linearizable. */
    static Get withQuorum(Get get, KeyRange range) {
        Get other = Get.range(range);
        other = get.limit() == 0 ? other : other.limit(get.limit());
        other = get.revision() == 0 ? other : other.atRevision(get.revision());
        other = get.isKeysOnly() ? other.keysOnly() : other;
        other = filtersModified(get) ? other.modifiedBetween(get.minModRevision(), get.maxModRevision()) : other;
        return filtersCreated(get) ? other.createdBetween(get.minCreateRevision(), get.maxCreateRevision()) : other;
    }

    private static boolean filtersModified(Get get) {
        return get.minModRevision() != 0 || get.maxModRevision() != 0;
    }

    private static boolean filtersCreated(Get get) {
        return get.minCreateRevision() != 0 || get.maxCreateRevision() != 0;
    }
}
