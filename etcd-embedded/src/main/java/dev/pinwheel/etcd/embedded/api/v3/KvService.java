package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.status.EtcdError;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.RevisionBounds;
import dev.pinwheel.etcd.embedded.state.v3.SortOrder;
import dev.pinwheel.etcd.embedded.state.v3.SortTarget;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperationResult;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.concurrent.CompletableFuture;

/** Reads and writes keys. */
final class KvService {
    private final V3Member member;
    private final GuardedStore store;

    KvService(V3Member member, GuardedStore store) {
        this.member = member;
        this.store = store;
    }

    void addTo(Methods methods) {
        methods.service("etcdserverpb.KV")
                .unary("Range", (call, request) -> execute(call, KvRequests.range(request)))
                .unary("Put", (call, request) -> execute(call, KvRequests.put(request)))
                .unary("DeleteRange", (call, request) -> execute(call, KvRequests.deleteRange(request)))
                .unary("Txn", (call, request) -> execute(call, KvRequests.transaction(request)))
                .unary("Compact", this::compact)
                .unarySince(EtcdVersion.V3_7, "RangeStream", this::stream);
    }

    private <R extends TxnOperationResult> CompletableFuture<Content> execute(Call call, TxnOperation<R> operation)
            throws RequestException {
        return store.execute(call, operation)
                .thenApply(applied -> KvResponses.of(
                        member.header(
                                applied.result().revision(), applied.position().raftTerm()),
                        applied.result()));
    }

    private CompletableFuture<Content> compact(Call call, ProtoMessage request) throws RequestException {
        if (member.isAtLeast(EtcdVersion.V3_5)) {
            call.access().requireRoot();
        }
        return store.execute(call, KvRequests.compaction(request))
                .thenApply(applied -> message -> message.message(1, member.header(applied.position())));
    }

    /** Sends the whole range in one piece, which etcd does with short ones. */
    private CompletableFuture<Content> stream(Call call, ProtoMessage request) throws RequestException {
        Range range = KvRequests.range(request);
        boolean isSorted = range.sortOrder() == SortOrder.DESCENDING
                || (range.sortOrder() != SortOrder.NONE && range.sortTarget() != SortTarget.KEY);
        if (isSorted || !range.bounds().equals(RevisionBounds.NONE)) {
            throw EtcdError.exception(
                    GrpcStatus.UNIMPLEMENTED, "etcdserver: range stream supports neither sorting nor bounds");
        }
        return execute(call, range).thenApply(response -> message -> message.message(1, response));
    }
}
