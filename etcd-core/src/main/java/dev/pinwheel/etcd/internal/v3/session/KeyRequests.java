package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;

/** Builds the calls that read and write one managed key, without starting them. */
record KeyRequests(KvOperations operations, Bytes key) {

    /**
     * The state of the key according to a response.
     *
     * @param isWritten whether this attempt wrote the key
     * @param entry the key's entry in etcd; empty if the key is absent or this attempt wrote it
     * @param isRepeated whether an earlier attempt may have written the key
     */
    record Answer(boolean isWritten, Optional<KeyValue> entry, WatchPosition position, boolean isRepeated) {

        /** Reads the result of a transaction whose {@code otherwise} branch begins with a read of the key. */
        static Answer of(Txn.Result result, WatchPosition position, boolean isRepeated) {
            Optional<KeyValue> entry =
                    result.succeeded() ? Optional.empty() : result.get(0).first();
            return new Answer(result.succeeded(), entry, position, isRepeated);
        }
    }

    /** Returns a copy whose requests appear in messages as, for example, {@code registration of "k"}. */
    KeyRequests namedAfter(KeyRules rules, Bytes name) {
        // A session's operations have no namespace to report, because their keys already include it.
        return new KeyRequests(
                operations.named(() -> rules + (key.equals(name) ? "" : " (full key " + key + ")")), key);
    }

    WatchedRange watched(Calls calls) {
        return operations.watched(KeyRange.key(key), calls);
    }

    ApiCall<Answer> read() {
        return operations
                .get(Get.range(KeyRange.key(key)))
                .map(found -> new Answer(false, found.first(), found.position(), false));
    }

    /** Returns the call that commits a conditional write, such as {@link KeyState#write}. */
    ApiCall<Answer> commit(Txn write) {
        return operations
                .commitRepeatably(write)
                .mapWithResponse((result, response) -> Answer.of(result, result.position(), response.isRepeated()));
    }

    /**
     * Tests for write permission without changing or reading anything. A transaction without conditions never runs its
     * {@code otherwise} branch, but etcd checks permissions for both branches.
     */
    ApiCall<Txn.Result> checkWrite(Put put) {
        return operations.commitRepeatably(Txn.when().otherwise(put));
    }

    /** Returns a plain put. Unlike a conditional write, it does not require read permission. */
    ApiCall<Answer> put(Put put) {
        return operations.put(put).map(result -> new Answer(true, Optional.empty(), result.position(), false));
    }
}
