package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperationResult;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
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
                .singleSince(EtcdVersion.V3_7, "RangeStream", this::stream);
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

    /**
     * Serves RangeStream. Unlike etcd, it reads the whole range up front, so a compaction cannot interrupt the stream.
     */
    private void stream(Call call, ProtoMessage request) throws RequestException {
        Range range = KvRequests.range(request);
        RangePieces.check(range);
        call.await(store.execute(call, range), applied -> {
            Content header = member.header(
                    applied.result().revision(), applied.position().raftTerm());
            send(call, new RangePieces(header, applied.result()));
        });
    }

    /** Sends messages until the call is congested, and resumes when the client catches up. */
    private static void send(Call call, RangePieces pieces) {
        while (pieces.hasNext() && !call.isCongested()) {
            call.send(pieces.next());
        }
        if (pieces.hasNext()) {
            call.whenReady(() -> send(call, pieces));
        } else {
            call.end();
        }
    }
}
