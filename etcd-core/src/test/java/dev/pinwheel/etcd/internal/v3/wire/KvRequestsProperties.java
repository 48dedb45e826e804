package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Checks that protobuf-java decodes our KV requests to the expected messages. */
class KvRequestsProperties {
    private static final KvRequests REQUESTS = new KvRequests(Namespace.NONE);

    @Property
    void get_isReadAsItWasWritten(@ForAll Random random) throws InvalidProtocolBufferException {
        Get get = RandomRequests.get(random);
        assertThat(Reference.request("RangeRequest", REQUESTS.get(get))).isEqualTo(expected(get, true));
    }

    @Property
    void put_isReadAsItWasWritten(@ForAll Random random) throws InvalidProtocolBufferException {
        Put put = RandomRequests.put(random);
        assertThat(Reference.request("PutRequest", REQUESTS.put(put))).isEqualTo(expected(put));
    }

    @Property
    void delete_isReadAsItWasWritten(@ForAll Random random) throws InvalidProtocolBufferException {
        Delete delete = RandomRequests.delete(random);
        assertThat(Reference.request("DeleteRangeRequest", REQUESTS.delete(delete)))
                .isEqualTo(expected(delete));
    }

    @Property
    void commit_isReadAsItWasWritten(@ForAll Random random) throws InvalidProtocolBufferException {
        Txn txn = RandomRequests.txn(random);
        assertThat(Reference.request("TxnRequest", REQUESTS.commit(txn))).isEqualTo(expected(txn));
    }

    @Property
    void compact_isReadAsItWasWritten(@ForAll long revision, @ForAll boolean waits)
            throws InvalidProtocolBufferException {
        assertThat(Reference.request("CompactionRequest", KvRequests.compact(revision, waits)))
                .isEqualTo(message("CompactionRequest", Map.of("revision", revision, "physical", waits)));
    }

    private static DynamicMessage expected(Get get, boolean mayBeLocal) {
        boolean isDefaultOrder = get.sortKey() == Get.SortKey.KEY && get.sortOrder() == Get.SortOrder.ASCENDING;
        return message(
                "RangeRequest",
                Map.ofEntries(
                        Map.entry("key", get.range().start()),
                        Map.entry("range_end", end(get.range())),
                        Map.entry("limit", get.limit()),
                        Map.entry("revision", get.revision()),
                        Map.entry("sort_order", isDefaultOrder ? "NONE" : start(get.sortOrder(), "ING")),
                        Map.entry("sort_target", start(get.sortKey(), "_REVISION")),
                        Map.entry("serializable", mayBeLocal && get.isSerializable()),
                        Map.entry("keys_only", get.isKeysOnly()),
                        Map.entry("count_only", get.isCountOnly()),
                        Map.entry("min_mod_revision", get.minModRevision()),
                        Map.entry("max_mod_revision", get.maxModRevision()),
                        Map.entry("min_create_revision", get.minCreateRevision()),
                        Map.entry("max_create_revision", get.maxCreateRevision())));
    }

    private static DynamicMessage expected(Put put) {
        return message(
                "PutRequest",
                Map.of(
                        "key", put.keyBytes(),
                        "value", put.valueBytes(),
                        "lease", put.leaseId(),
                        "prev_kv", put.returnsPrevious(),
                        "ignore_value", put.keepsValue(),
                        "ignore_lease", put.keepsLease()));
    }

    private static DynamicMessage expected(Delete delete) {
        return message(
                "DeleteRangeRequest",
                Map.of(
                        "key", delete.range().start(),
                        "range_end", end(delete.range()),
                        "prev_kv", delete.returnsPrevious()));
    }

    private static DynamicMessage expected(Txn txn) {
        return message(
                "TxnRequest",
                Map.of(
                        "compare",
                                txn.conditions().stream()
                                        .map(KvRequestsProperties::expected)
                                        .toList(),
                        "success", operations(txn.thenBranch(), txn.conditions().isEmpty()),
                        "failure",
                                operations(
                                        txn.otherwiseBranch(), txn.conditions().isEmpty())));
    }

    private static List<DynamicMessage> operations(List<Operation> branch, boolean mayBeLocal) {
        return branch.stream().map(operation -> expected(operation, mayBeLocal)).toList();
    }

    private static DynamicMessage expected(Operation operation, boolean mayBeLocal) {
        return switch (operation) {
            case Get get -> message("RequestOp", Map.of("request_range", expected(get, mayBeLocal)));
            case Put put -> message("RequestOp", Map.of("request_put", expected(put)));
            case Delete delete -> message("RequestOp", Map.of("request_delete_range", expected(delete)));
            case Txn txn -> message("RequestOp", Map.of("request_txn", expected(txn)));
        };
    }

    private static DynamicMessage expected(Condition condition) {
        String target = condition.target().name().toLowerCase(Locale.ROOT);
        return message(
                "Compare",
                Map.of(
                        "result",
                        condition.relation().name(),
                        "target",
                        start(condition.target(), "_REVISION"),
                        "key",
                        condition.range().start(),
                        "range_end",
                        end(condition.range()),
                        target,
                        target.equals("value") ? condition.valueBytes() : condition.number()));
    }

    /** Converts one of our enum constants to etcd's name by removing a suffix: ASCENDING becomes ASCEND. */
    private static String start(Enum<?> constant, String end) {
        return constant.name().replace(end, "");
    }

    private static Bytes end(KeyRange range) {
        if (range.equals(KeyRange.key(range.start()))) {
            return Bytes.utf8("");
        }
        return range.end().isEmpty() ? Bytes.utf8("\0") : range.end();
    }

    private static DynamicMessage message(String type, Map<String, ?> fields) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(Reference.type(type));
        fields.forEach((name, value) -> {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            if (value instanceof Bytes bytes) {
                message.setField(field, ByteString.copyFrom(bytes.toByteArray()));
            } else if (value instanceof String constant) {
                message.setField(field, field.getEnumType().findValueByName(constant));
            } else {
                message.setField(field, value);
            }
        });
        return message.build();
    }
}
