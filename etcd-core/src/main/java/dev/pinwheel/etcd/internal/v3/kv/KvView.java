package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.OnceOption;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.util.List;

/**
 * The operations on keys of one view of a client, for both the blocking API and the one with futures.
 *
 * @param isOnce whether writes take effect exactly once. Otherwise each is a single call
 * @param joinsPuts whether such puts may share a transaction
 */
public record KvView(KvServices services, KvOperations operations, boolean isOnce, boolean joinsPuts) {

    /** The keys of a namespace, with writes that are single calls. */
    public KvView(KvServices services, String namespace) {
        this(services, KvOperations.of(namespace), false, false);
    }

    KvView guardedBy(Lock lock) {
        return new KvView(services, operations.guardedBy(Guard.of(lock)), isOnce, joinsPuts);
    }

    KvView exactlyOnce(OnceOption... options) {
        return new KvView(services, operations, true, List.of(options).contains(OnceOption.JOIN_PUTS));
    }

    Page.Request firstPage(Get get) {
        return Page.Request.first(get, services.guards().within(get.range(), operations.namespace()));
    }

    WatchedRange watched(KeyRange range, Calls calls) {
        return RangeReads.of(range, calls, operations, services.guards().within(range, operations.namespace()));
    }

    Steps<Put.Result> put(Put put) {
        services.requireLease(put);
        if (put.ttl().isPresent()) {
            TimedKeys timed = new TimedKeys(services.leases());
            return timed.write(put(timed.lease(put)), written -> true);
        }
        if (joinsPuts && !put.returnsPrevious()) {
            return only(services.once().join(operations, put), Put.Result.class);
        }
        return isOnce ? once(put, Put.Result.class) : operations.put(put);
    }

    Steps<Boolean> putIfAbsent(Put put) {
        TimedKeys timed = new TimedKeys(services.leases());
        return timed.write(tryWrite(ConditionalWrite.putIfAbsent(timed.lease(put))), wrote -> wrote);
    }

    Steps<Delete.Result> delete(Delete delete) {
        return isOnce ? once(delete, Delete.Result.class) : operations.delete(delete);
    }

    Steps<Txn.Result> commit(Txn txn) {
        TimedKeys timed = new TimedKeys(services.leases());
        Txn leased = timed.lease(txn);
        boolean needsGuard = isOnce && !KvOperations.isReadOnly(txn);
        return timed.commit(
                leased, needsGuard ? services.once().commit(operations, leased, leased) : operations.commit(leased));
    }

    Steps<Txn.Result> commit(ConditionalWrite write) {
        return isOnce ? commit(write.txn()) : write.steps(operations);
    }

    /** Writes if the condition holds. The result says whether it did. */
    Steps<Boolean> tryWrite(ConditionalWrite write) {
        return commit(write).map(Txn.Result::succeeded);
    }

    private <R extends OperationResult> Steps<R> once(Operation write, Class<R> type) {
        return only(services.once().commit(operations, Txn.when().then(write), write), type);
    }

    private static <R extends OperationResult> Steps<R> only(Steps<Txn.Result> write, Class<R> type) {
        return write.map(result -> type.cast(result.results().get(0)));
    }
}
