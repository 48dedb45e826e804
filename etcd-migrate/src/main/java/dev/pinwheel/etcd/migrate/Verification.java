package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.migrate.StateStore.Stored;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.List;

/** Compares both sides, and records which keys may be deleted from v2. */
record Verification(EtcdV2Client v2, StateStore store) {
    private static final int ATTEMPTS = 3;

    Comparison run() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Stored stored = store.require();
            Scope scope = stored.state().scope().plus(store.scope());
            Source.Snapshot snapshot = new Source(v2, scope, store.retry()).snapshot(stored.state());
            Comparison found = store.retry()
                    .get(() -> new Comparison(scope, snapshot, store.kv().scan(Get.prefix(scope.prefix()))));
            if (!found.missing().isEmpty() || !found.different().isEmpty() || record(stored, snapshot)) {
                return found;
            }
        }
        throw new MigrationException(
                "the copy wrote to v3 during each comparison; stop the writers of v2, and verify again");
    }

    /**
     * A copy that is behind can look equal if a key has got an earlier value again. This write makes it drop its old
     * changes and read a new snapshot.
     */
    private boolean record(Stored stored, Source.Snapshot snapshot) {
        Verified verified = new Verified(snapshot.indexes(), snapshot.ttls().directories());
        State next = stored.state().at(snapshot.lastIndex(), stored.state().checksums());
        Put put = Put.of(store.verifiedKey(), verified.fields().toString());
        return store.commit(stored, next, List.of(), List.of(put)).isPresent();
    }
}
