package dev.pinwheel.etcd.tests.v3.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Get.SortKey;
import dev.pinwheel.etcd.v3.kv.Get.SortOrder;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts recorded {@code KV} requests to client API operations. Also converts recorded responses and API results to a
 * common format for comparison.
 *
 * @param base the store's revision before the first step
 */
record RecordedMessages(long base) {
    private static final Bytes NO_END = Bytes.of(new byte[1]);
    private static final Map<Object, SortOrder> ORDERS =
            Map.of("NONE", SortOrder.ASCENDING, "ASCEND", SortOrder.ASCENDING, "DESCEND", SortOrder.DESCENDING);

    /** Thrown for a request that the client API cannot express, such as a read with a negative limit. */
    static final class NotOfferedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NotOfferedException(String field) {
            super(field);
        }
    }

    Operation request(String call, Map<String, Object> fields) {
        Map<String, Object> left = new TreeMap<>(fields);
        Operation operation = operation(call, left);
        if (!left.isEmpty()) {
            throw new NotOfferedException(left.toString());
        }
        return operation;
    }

    private Operation operation(String call, Map<String, Object> left) {
        return switch (call) {
            case "KV/Range", "request_range" -> get(left);
            case "KV/Put", "request_put" -> put(left);
            case "KV/DeleteRange", "request_delete_range" -> {
                Delete delete = Delete.range(range(left));
                yield left.remove("prev_kv") == null ? delete : delete.returnPrevious();
            }
            case "KV/Txn", "request_txn" ->
                Txn.when(items(left, "compare").stream().map(this::condition).toArray(Condition[]::new))
                        .then(operations(left, "success"))
                        .otherwise(operations(left, "failure"));
            default -> throw new NotOfferedException(call);
        };
    }

    private Operation[] operations(Map<String, Object> left, String branch) {
        return items(left, branch).stream()
                .map(item -> {
                    String kind = item.keySet().stream().findFirst().orElseThrow(() -> new NotOfferedException("none"));
                    return request(kind, map(item.get(kind)));
                })
                .toArray(Operation[]::new);
    }

    private Get get(Map<String, Object> left) {
        Get get = Get.range(range(left));
        long limit = number(left, "limit");
        long revision = number(left, "revision");
        if (limit < 0 || revision < 0) {
            throw new NotOfferedException("a negative number");
        }
        get = limit == 0 ? get : get.limit(limit);
        get = get.atRevision(revision);
        if (Boolean.TRUE.equals(left.remove("serializable"))) {
            get = get.serializable();
        }
        if (Boolean.TRUE.equals(left.remove("keys_only"))) {
            get = get.keysOnly();
        }
        if (Boolean.TRUE.equals(left.remove("count_only"))) {
            if (left.keySet().stream().anyMatch(field -> field.endsWith("_revision"))) {
                throw new NotOfferedException("a count with a revision filter");
            }
            get = get.countOnly();
        }
        Object order = Optional.ofNullable(left.remove("sort_order")).orElse("NONE");
        Object target = Optional.ofNullable(left.remove("sort_target")).orElse("KEY");
        if (!order.equals("NONE") || !target.equals("KEY")) {
            if (!ORDERS.containsKey(order) || !(target instanceof String)) {
                throw new NotOfferedException("an unknown order");
            }
            SortKey key = switch (target.toString()) {
                case "CREATE" -> SortKey.CREATE_REVISION;
                case "MOD" -> SortKey.MOD_REVISION;
                default -> SortKey.valueOf(target.toString());
            };
            get = get.sortBy(key, ORDERS.get(order));
        }
        long minModified = number(left, "min_mod_revision");
        long maxModified = number(left, "max_mod_revision");
        if (minModified + maxModified > 0) {
            get = get.modifiedBetween(minModified, maxModified == 0 ? Long.MAX_VALUE : maxModified);
        }
        long minCreated = number(left, "min_create_revision");
        long maxCreated = number(left, "max_create_revision");
        return minCreated + maxCreated > 0
                ? get.createdBetween(minCreated, maxCreated == 0 ? Long.MAX_VALUE : maxCreated)
                : get;
    }

    private Put put(Map<String, Object> left) {
        Bytes key = bytes(left.remove("key"));
        boolean keepsValue = left.remove("ignore_value") != null;
        if (keepsValue && left.containsKey("value")) {
            throw new NotOfferedException("a value to write and to ignore");
        }
        Put put = keepsValue ? Put.keepValue(key) : Put.of(key, bytes(left.remove("value")));
        long lease = number(left, "lease");
        put = lease == 0 ? put : put.withLease(lease);
        put = left.remove("ignore_lease") == null ? put : put.keepLease();
        return left.remove("prev_kv") == null ? put : put.returnPrevious();
    }

    private Condition condition(Map<String, Object> compare) {
        Map<String, Object> left = new TreeMap<>(compare);
        KeyRange keys = range(left);
        Object target = Optional.ofNullable(left.remove("target")).orElse("VERSION");
        Object relation = Optional.ofNullable(left.remove("result")).orElse("EQUAL");
        if (target.equals("VALUE")) {
            return valueCondition(Condition.value(keys), relation, bytes(left.remove("value")));
        }
        Condition.Comparison comparison = switch (target.toString()) {
            case "CREATE" -> Condition.createRevision(keys);
            case "MOD" -> Condition.modRevision(keys);
            case "LEASE" -> Condition.lease(keys);
            default -> Condition.version(keys);
        };
        long number = left.isEmpty() ? 0 : number(left, left.keySet().iterator().next());
        return switch (relation.toString()) {
            case "GREATER" -> comparison.greaterThan(number);
            case "LESS" -> comparison.lessThan(number);
            case "NOT_EQUAL" -> comparison.isNot(number);
            default -> comparison.is(number);
        };
    }

    private static Condition valueCondition(Condition.ValueComparison comparison, Object relation, Bytes value) {
        return switch (relation.toString()) {
            case "GREATER" -> comparison.greaterThan(value);
            case "LESS" -> comparison.lessThan(value);
            case "NOT_EQUAL" -> comparison.isNot(value);
            default -> comparison.is(value);
        };
    }

    static KeyRange range(Map<String, Object> left) {
        Bytes key = bytes(left.remove("key"));
        if (!left.containsKey("range_end")) {
            return KeyRange.key(key);
        }
        Bytes end = bytes(left.remove("range_end"));
        if (end.equals(NO_END)) {
            return new KeyRange(key, Bytes.of(new byte[0]));
        }
        if (end.compareTo(key) <= 0) {
            throw new NotOfferedException("a range that ends before it starts");
        }
        return new KeyRange(key, end);
    }

    /**
     * Flattens a recorded response for comparison. Omits the nested headers in transactions, which differ between etcd
     * versions.
     */
    List<Object> expected(Map<String, Object> request, Map<String, Object> response) {
        List<Object> said = new ArrayList<>();
        said.add("revision " + number(response, "header"));
        addExpected(said, request, response);
        return said;
    }

    /** Returns the revision in a recorded response's header. */
    long revision(Map<String, Object> response) {
        return number(new TreeMap<>(response), "header");
    }

    private void addExpected(List<Object> said, Map<String, Object> request, Map<String, Object> response) {
        said.add("succeeded " + response.getOrDefault("succeeded", false));
        said.add("count " + response.getOrDefault("count", response.getOrDefault("deleted", 0L)));
        boolean isKeysOnly = Boolean.TRUE.equals(request.get("keys_only"));
        items(response, "kvs").forEach(entry -> said.add(isKeysOnly ? keysOnlyEntry(entry) : entry(entry)));
        items(response, "prev_kvs").forEach(entry -> said.add(entry(entry)));
        if (response.containsKey("prev_kv")) {
            said.add(entry(map(response.get("prev_kv"))));
        }
        List<Map<String, Object>> branch = items(request, response.containsKey("succeeded") ? "success" : "failure");
        List<Map<String, Object>> responses = items(response, "responses");
        for (int i = 0; i < responses.size(); i++) {
            addExpected(said, onlyField(branch.get(i)), onlyField(responses.get(i)));
        }
    }

    private static Map<String, Object> onlyField(Map<String, Object> message) {
        return map(message.values().iterator().next());
    }

    private KeyValue keysOnlyEntry(Map<String, Object> fields) {
        KeyValue entry = entry(fields);
        return fields.containsKey("lease")
                ? entry
                : KeyValue.keyOnly(entry.keyBytes(), entry.createRevision(), entry.modRevision(), entry.version());
    }

    /** Converts an API result to the format that {@link #expected} returns. */
    static List<Object> actual(OperationResult result) {
        List<Object> said = new ArrayList<>();
        said.add("revision " + result.header().revision());
        addActual(said, result);
        return said;
    }

    private static void addActual(List<Object> said, OperationResult result) {
        said.add("succeeded " + (result instanceof Txn.Result txn && txn.succeeded()));
        switch (result) {
            case Get.Result get -> {
                said.add("count " + get.count());
                said.addAll(get.entries());
            }
            case Delete.Result delete -> {
                said.add("count " + delete.deleted());
                said.addAll(delete.previous());
            }
            case Put.Result put -> {
                said.add("count 0");
                put.previous().ifPresent(said::add);
            }
            case Txn.Result txn -> {
                said.add("count 0");
                txn.results().forEach(inner -> addActual(said, inner));
            }
        }
    }

    private KeyValue entry(Map<String, Object> fields) {
        Map<String, Object> left = new TreeMap<>(fields);
        return new KeyValue(
                bytes(left.get("key")),
                bytes(left.get("value")),
                number(left, "create_revision"),
                number(left, "mod_revision"),
                number(left, "version"),
                number(left, "lease"));
    }

    /** Removes and returns a numeric field. A string such as "+3" is relative to the base revision. */
    private long number(Map<String, Object> fields, String name) {
        Object value = fields.remove(name);
        if (value instanceof String text) {
            return base + Long.parseLong(text);
        }
        return value == null ? 0 : (long) value;
    }

    private static Bytes bytes(Object value) {
        if (value instanceof Map<?, ?> special) {
            if (special.containsKey("$hex")) {
                return Bytes.of(HexFormat.of().parseHex(special.get("$hex").toString()));
            }
            List<?> repeat = (List<?>) special.get("$repeat");
            return Bytes.utf8(repeat.get(0).toString().repeat(Math.toIntExact((long) repeat.get(1))));
        }
        return value == null ? Bytes.of(new byte[0]) : Bytes.of(value.toString().getBytes(UTF_8));
    }

    /** Removes and returns a list field, expanding any {@code $repeat} entries. */
    static List<Map<String, Object>> items(Map<String, Object> fields, String name) {
        List<Map<String, Object>> items = new ArrayList<>();
        for (Object item : Optional.ofNullable((List<?>) fields.remove(name)).orElse(List.of())) {
            if (item instanceof Map<?, ?> map && map.get("$repeat") instanceof List<?> repeat) {
                for (long i = 1; i <= (long) repeat.get(1); i++) {
                    items.add(map(numbered(repeat.get(0), i)));
                }
            } else {
                items.add(map(item));
            }
        }
        return items;
    }

    private static Object numbered(Object value, long number) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> copy = new TreeMap<>();
            map.forEach((name, inner) -> copy.put(name.toString(), numbered(inner, number)));
            return copy;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(item -> numbered(item, number)).toList();
        }
        return value instanceof String text ? text.replace("${i}", Long.toString(number)) : value;
    }

    static Map<String, Object> map(Object value) {
        Map<String, Object> copy = new TreeMap<>();
        ((Map<?, ?>) value).forEach((name, inner) -> copy.put(name.toString(), inner));
        return copy;
    }
}
