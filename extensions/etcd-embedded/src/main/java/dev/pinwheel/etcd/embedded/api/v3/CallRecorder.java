package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.control.RequestJournal;
import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import dev.pinwheel.etcd.embedded.wire.proto.MalformedMessageException;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records the messages that clients send in gRPC calls to one member. The journal contains no passwords. */
record CallRecorder(String member, RequestJournal journal, Headers metadata) {
    private static final int BYTES_PER_RECORD = 256;
    /** For each method, the journal's parameter names for protobuf fields 1, 2 and so on. */
    private static final Map<String, List<String>> FIELDS = Map.of(
            "etcdserverpb.KV/Range", List.of("key", "rangeEnd"),
            "etcdserverpb.KV/RangeStream", List.of("key", "rangeEnd"),
            "etcdserverpb.KV/Put", List.of("key", "value", "lease"),
            "etcdserverpb.KV/DeleteRange", List.of("key", "rangeEnd"),
            "etcdserverpb.Lease/LeaseGrant", List.of("ttl", "lease"),
            "etcdserverpb.Lease/LeaseRevoke", List.of("lease"),
            "etcdserverpb.Lease/LeaseKeepAlive", List.of("lease"),
            "etcdserverpb.Lease/LeaseTimeToLive", List.of("lease"),
            "v3lockpb.Lock/Lock", List.of("key", "lease"),
            "v3lockpb.Lock/Unlock", List.of("key"));

    RequestRecord record(String method, byte[] message) {
        return journal.received(
                metadata,
                () -> new ReceivedRequest(member, "POST", "/" + method, parameters(method, message)),
                BYTES_PER_RECORD + message.length);
    }

    private static Map<String, String> parameters(String method, byte[] message) {
        try {
            return switch (method) {
                case "etcdserverpb.KV/Txn" -> ofTransaction(KvRequests.transaction(new ProtoMessage(message)));
                case "etcdserverpb.Watch/Watch" ->
                    read(new ProtoMessage(message).message(1), List.of("key", "rangeEnd"));
                default -> read(new ProtoMessage(message), FIELDS.getOrDefault(method, List.of()));
            };
        } catch (MalformedMessageException | RequestException refused) {
            return Map.of();
        }
    }

    private static Map<String, String> ofTransaction(Transaction transaction) {
        String keys = writtenKeys(transaction).distinct().collect(Collectors.joining(","));
        return keys.isEmpty() ? Map.of() : Map.of("key", keys);
    }

    private static Stream<String> writtenKeys(TxnOperation<?> operation) {
        return switch (operation) {
            case Transaction transaction ->
                Stream.concat(transaction.success().stream(), transaction.failure().stream())
                        .flatMap(CallRecorder::writtenKeys);
            case Put put -> Stream.of(put.key().toString());
            case DeleteRange deletion -> Stream.of(deletion.key().toString());
            case Range _ -> Stream.empty();
        };
    }

    private static Map<String, String> read(ProtoMessage message, List<String> names) {
        Map<String, String> parameters = new HashMap<>();
        for (int field = 1; field <= names.size(); field++) {
            if (message.has(field)) {
                String name = names.get(field - 1);
                boolean isNumber = name.equals("lease") || name.equals("ttl");
                parameters.put(name, isNumber ? Long.toString(message.number(field)) : message.text(field));
            }
        }
        return parameters;
    }
}
