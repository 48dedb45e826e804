package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Optional;

/**
 * A change that etcd reports to a watch.
 *
 * @param entry the new entry. For a deletion, only the key and the mod revision are set
 * @param previous the previous entry, if the watch requested it and etcd still has it
 */
public record WatchedChange(boolean isDelete, KeyValue entry, Optional<KeyValue> previous) {

    /** Returns the change's revision. All changes in one transaction have the same revision. */
    public long revision() {
        return entry.modRevision();
    }
}
