package dev.pinwheel.etcd.internal.v3.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import dev.pinwheel.etcd.v3.admin.Maintenance.Status;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** A response type and its decoder. If {@code expected} is null, the tests only check for unexpected exceptions. */
record ResponseKind(String type, Decoder decoder, @Nullable Function<Expected, Object> expected) {
    private static final KvResponses KV = new KvResponses(Namespace.NONE);
    private static final Namespace NAMESPACE = Namespace.of("a");

    interface Decoder {
        Object decode(byte[] message) throws MalformedMessageException;
    }

    /** Lists the decoders that {@link ResponsesProperties} and {@link ResponsesFuzzTest} check. */
    static List<ResponseKind> all(Get get, Txn txn) {
        return List.of(
                new ResponseKind("RangeResponse", message -> KV.get(get, message), e -> e.get(get, e.header())),
                new ResponseKind("RangeResponse", message -> new KvResponses(NAMESPACE).get(get, message), null),
                new ResponseKind("PutResponse", KV::put, e -> e.put(e.header())),
                new ResponseKind("DeleteRangeResponse", KV::delete, e -> e.delete(e.header())),
                new ResponseKind("TxnResponse", message -> KV.commit(txn, message), e -> e.commit(txn, e.header())),
                new ResponseKind("CompactionResponse", HeaderMessages::of, Expected::header),
                new ResponseKind("WatchResponse", ResponseKind::watch, Expected::watch),
                new ResponseKind("AuthenticateResponse", AuthMessages::token, e -> e.text("token")),
                new ResponseKind("AuthUserListResponse", AuthMessages::names, e -> e.texts("users")),
                new ResponseKind("AuthRoleGetResponse", AuthMessages::permissions, null),
                new ResponseKind("MemberListResponse", ClusterMessages::members, Expected::members),
                new ResponseKind("MemberAddResponse", ClusterMessages::added, null),
                new ResponseKind("AlarmResponse", MaintenanceMessages::alarms, null),
                new ResponseKind("SnapshotResponse", MaintenanceMessages::snapshotPart, null),
                new ResponseKind(
                        "StatusResponse",
                        message -> values(MaintenanceMessages.status(message)),
                        e -> values(e.status())),
                new ResponseKind("HashKVResponse", message -> MaintenanceMessages.hashKv(0, message), Expected::hashKv),
                new ResponseKind("LeaseGrantResponse", LeaseMessages::granted, Expected::renewal),
                new ResponseKind("LeaseKeepAliveResponse", LeaseMessages::renewal, Expected::renewal),
                new ResponseKind(
                        "LeaseTimeToLiveResponse",
                        message -> LeaseMessages.timeToLive(Namespace.NONE, message),
                        Expected::timeToLive),
                new ResponseKind(
                        "LeaseTimeToLiveResponse", message -> LeaseMessages.timeToLive(NAMESPACE, message), null),
                new ResponseKind("LeaseLeasesResponse", LeaseMessages::ids, Expected::leases),
                new ResponseKind("PutResponse", message -> OriginReader.read(message, 0), null),
                new ResponseKind("AuthStatusResponse", AuthMessages::revision, e -> e.number("authRevision")));
    }

    /** Returns a random response of this type. A transaction's response matches {@code txn}. */
    DynamicMessage randomResponse(Txn txn, Random random) {
        return type.equals("TxnResponse")
                ? response(txn, random)
                : RandomMessages.of(type, random).build();
    }

    private static Object watch(byte[] message) throws MalformedMessageException {
        WatchResponse response = WatchResponse.read(message);
        return List.of(
                response.header(),
                response.id(),
                response.isCreated(),
                response.isCanceled(),
                response.compactRevision(),
                response.cancelReason(),
                response.isFragment(),
                response.changes().read(Namespace.NONE, KeyRange.all()));
    }

    /**
     * Converts a {@code Status} to a map, because it has no {@code equals}. Reflection ensures that fields added later
     * are also compared.
     */
    private static Map<String, Object> values(Status status) {
        Map<String, Object> values = new TreeMap<>();
        for (Field field : Status.class.getDeclaredFields()) {
            values.put(
                    field.getName(),
                    ReflectionSupport.tryToReadFieldValue(field, status).getOrThrow(IllegalStateException::new));
        }
        return values;
    }

    /** Returns a random response with one result for each operation in the executed branch. */
    private static DynamicMessage response(Txn txn, Random random) {
        DynamicMessage.Builder response = RandomMessages.of("TxnResponse", random);
        Descriptor type = response.getDescriptorForType();
        boolean succeeded = random.nextBoolean();
        List<Operation> branch = succeeded ? txn.thenBranch() : txn.otherwiseBranch();
        return response.setField(type.findFieldByName("succeeded"), succeeded)
                .setField(
                        type.findFieldByName("responses"),
                        branch.stream()
                                .map(operation -> response(operation, random))
                                .toList())
                .build();
    }

    private static DynamicMessage response(Operation operation, Random random) {
        DynamicMessage.Builder response = DynamicMessage.newBuilder(Reference.type("ResponseOp"));
        String field;
        DynamicMessage result;
        switch (operation) {
            case Txn txn -> {
                field = "response_txn";
                result = response(txn, random);
            }
            case Get _ -> {
                field = "response_range";
                result = RandomMessages.of("RangeResponse", random).build();
            }
            case Put _ -> {
                field = "response_put";
                result = RandomMessages.of("PutResponse", random).build();
            }
            case Delete _ -> {
                field = "response_delete_range";
                result = RandomMessages.of("DeleteRangeResponse", random).build();
            }
        }
        return response.setField(response.getDescriptorForType().findFieldByName(field), result)
                .build();
    }
}
