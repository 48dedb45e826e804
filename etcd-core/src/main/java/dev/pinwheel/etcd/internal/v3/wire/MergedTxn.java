package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.internal.v3.wire.KvResponses.TxnParts;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Optional;

/**
 * Merges one of the client's internal transactions with a caller's transaction into a single request. The client's
 * operations come first, and the namespace does not apply to their keys.
 *
 * @param own the client's transaction
 * @param inner if present, the caller's transaction is merged with {@code inner} instead of {@code own}, and the
 *     combination is nested in the {@code then} branch of {@code own}
 * @param callers the caller's transaction
 */
public record MergedTxn(Txn own, Optional<Txn> inner, Txn callers) {
    private static final int THEN = 2;
    private static final int NESTED_TXN = 4;

    /**
     * The response, split into the client's results and the caller's.
     *
     * @param callers contains no operation results if the caller's transaction was nested and the outer conditions
     *     failed
     */
    public record Result(Txn.Result own, Txn.Result callers) {}

    /** Encodes the {@code Txn} request, including the gRPC length prefix. */
    public byte[] request(Namespace namespace) {
        KvRequests outside = new KvRequests(Namespace.NONE);
        KvRequests inside = new KvRequests(namespace);
        ProtoWriter writer = outside.add(new ProtoWriter(), own);
        if (inner.isEmpty()) {
            return inside.add(writer, callers).toGrpcMessage();
        }
        ProtoWriter nested = inside.add(outside.add(new ProtoWriter(), inner.get()), callers);
        return writer.message(THEN, new ProtoWriter().message(NESTED_TXN, nested))
                .toGrpcMessage();
    }

    /** Decodes a {@code Txn} response at offset {@code start}. */
    public Result response(Namespace namespace, byte[] data, int start) throws MalformedMessageException {
        TxnParts parts = TxnParts.read(new ProtoReader(data, start, data.length), null);
        if (inner.isEmpty()) {
            return split(namespace, own, parts);
        }
        if (!parts.succeeded()) {
            Txn.Result nothing = new Txn.Result(parts.header(), false, List.of());
            return new Result(split(Namespace.NONE, own, parts, Txn.when()).own(), nothing);
        }
        Txn.Result reached = new Txn.Result(parts.header(), true, List.of());
        return new Result(reached, split(namespace, inner.get(), nested(parts)).callers());
    }

    private static TxnParts nested(TxnParts outer) throws MalformedMessageException {
        for (ProtoReader result : outer.results()) {
            if (result.next(NESTED_TXN)) {
                return TxnParts.read(result.message(), outer.header());
            }
        }
        throw new MalformedMessageException("the response has no result for the inner transaction");
    }

    private Result split(Namespace namespace, Txn first, TxnParts parts) throws MalformedMessageException {
        return split(namespace, first, parts, callers);
    }

    private static Result split(Namespace namespace, Txn first, TxnParts parts, Txn second)
            throws MalformedMessageException {
        List<Operation> operations = parts.branch(first);
        List<ProtoReader> all = parts.results();
        int count = Math.min(operations.size(), all.size());
        List<OperationResult> own =
                new KvResponses(Namespace.NONE).results(operations, all.subList(0, count), parts.header());
        List<OperationResult> rest = new KvResponses(namespace)
                .results(parts.branch(second), all.subList(count, all.size()), parts.header());
        return new Result(
                new Txn.Result(parts.header(), parts.succeeded(), own),
                new Txn.Result(parts.header(), parts.succeeded(), rest));
    }
}
