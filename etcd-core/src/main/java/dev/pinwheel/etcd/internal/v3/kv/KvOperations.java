package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.KvResponses;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.Optional;
import java.util.stream.Stream;

/** The calls of etcd's service {@code KV} in one namespace. Each is a value. */
public final class KvOperations {
    private final Namespace namespace;
    private final KvRequests requests;
    private final KvResponses responses;
    private final Optional<Guard> guard;

    private KvOperations(Namespace namespace, Optional<Guard> guard) {
        this.namespace = namespace;
        this.requests = new KvRequests(namespace);
        this.responses = new KvResponses(namespace);
        this.guard = guard;
    }

    /** Returns the calls of a namespace. */
    public static KvOperations of(String namespace) {
        return new KvOperations(Namespace.of(namespace), Optional.empty());
    }

    /** Returns calls whose writes are applied only while a lock is held (L4). */
    KvOperations guardedBy(Guard lock) {
        return new KvOperations(namespace, Optional.of(lock));
    }

    /** Returns the namespace of the keys. */
    public Namespace namespace() {
        return namespace;
    }

    /** Returns the lock that must be held for the writes, if there is one. */
    public Optional<Guard> lock() {
        return guard;
    }

    /** Returns what a watch of the range needs. */
    public WatchedRange watched(KeyRange range, Calls calls) {
        return RangeReads.of(range, calls, this, Optional.empty());
    }

    /** Reads a key or a range. */
    public ApiCall<Get.Result> get(Get get) {
        CallKind kind = get.isSerializable() ? CallKind.LOCAL_READ : CallKind.READ;
        Object subject = new ReadSubject(get);
        return GrpcCalls.of("KV/Range", requests.get(get), kind, subject, message -> responses.get(get, message));
    }

    /** Writes a key. */
    public ApiCall<Put.Result> put(Put put) {
        return guard.isPresent()
                ? guarded(guard.get(), put, Put.Result.class)
                : GrpcCalls.of("KV/Put", requests.put(put), CallKind.WRITE, put, responses::put);
    }

    ApiCall<Delete.Result> delete(Delete delete) {
        return guard.isPresent()
                ? guarded(guard.get(), delete, Delete.Result.class)
                : GrpcCalls.of("KV/DeleteRange", requests.delete(delete), CallKind.WRITE, delete, responses::delete);
    }

    private <R extends OperationResult> ApiCall<R> guarded(Guard lock, Operation write, Class<R> type) {
        return guarded(lock, Txn.when().then(write), CallKind.WRITE, write)
                .map(result -> type.cast(result.results().get(0)));
    }

    ApiCall<Txn.Result> commit(Txn txn) {
        return isReadOnly(txn) ? unguarded(txn, CallKind.READ) : commit(txn, CallKind.WRITE);
    }

    /** Returns reads that belong to one revision. */
    public ApiCall<Txn.Result> read(Get... reads) {
        return unguarded(Txn.when().then(reads), CallKind.READ);
    }

    /** Returns a transaction that the client may send again after an attempt that was perhaps applied. */
    public ApiCall<Txn.Result> commitRepeatably(Txn txn) {
        return commit(txn, CallKind.REPEATABLE_WRITE);
    }

    private ApiCall<Txn.Result> commit(Txn txn, CallKind kind) {
        if (guard.isEmpty()) {
            return unguarded(txn, kind);
        }
        return txn.conditions().isEmpty()
                ? guarded(guard.get(), txn, kind, txn)
                : guarded(guard.get(), Txn.when().then(txn), kind, txn)
                        .map(result -> (Txn.Result) result.results().get(0));
    }

    private ApiCall<Txn.Result> unguarded(Txn txn, CallKind kind) {
        return GrpcCalls.of("KV/Txn", requests.commit(txn), kind, txn, message -> responses.commit(txn, message));
    }

    /** Adds the condition that the lock is held to a transaction without conditions. */
    private ApiCall<Txn.Result> guarded(Guard lock, Txn txn, CallKind kind, Object subject) {
        byte[] message = requests.commitWhile(lock.guardKey(), lock.fencingToken(), txn);
        ApiCall<Txn.Result> commit =
                GrpcCalls.of("KV/Txn", message, kind, subject, answer -> responses.commit(txn, answer));
        return new ApiCall<>(commit.request(), (request, response) -> {
            Txn.Result result = commit.reader().read(request, response);
            if (!result.succeeded()) {
                throw lock.lost(response.isRepeated() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED);
            }
            return result;
        });
    }

    /** Returns whether a transaction changes nothing, whatever its conditions. */
    static boolean isReadOnly(Txn txn) {
        return Stream.concat(txn.thenBranch().stream(), txn.otherwiseBranch().stream())
                .allMatch(
                        operation -> operation instanceof Get || (operation instanceof Txn inner && isReadOnly(inner)));
    }
}
