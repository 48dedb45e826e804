package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperationResult;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.util.Optional;

/** Exposes the embedded cluster's package-private KV message codecs to the simulation. */
public final class KvCodec {

    private KvCodec() {}

    /** Decodes a request for a KV method such as {@code KV/Put}. Returns empty for other services. */
    public static Optional<StoreRequest<?>> request(String method, ProtoMessage message) throws RequestException {
        return switch (method) {
            case "KV/Range" -> Optional.of(KvRequests.range(message));
            case "KV/Put" -> Optional.of(KvRequests.put(message));
            case "KV/DeleteRange" -> Optional.of(KvRequests.deleteRange(message));
            case "KV/Txn" -> Optional.of(KvRequests.transaction(message));
            case "KV/Compact" -> Optional.of(KvRequests.compaction(message));
            default -> Optional.empty();
        };
    }

    public static Content response(Content header, TxnOperationResult result) {
        return KvResponses.of(header, result);
    }

    public static Content keyValue(KeyValue keyValue) {
        return KvResponses.keyValue(keyValue);
    }
}
