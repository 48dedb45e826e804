package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A minimal in-memory implementation of etcd's {@code KV} and {@code Lease} services. It keeps every revision, and its
 * leases never expire.
 */
public final class FakeStore {
    private static final Bytes NONE = Bytes.utf8("");
    private static final Bytes NO_END = Bytes.utf8("\0");

    private final TreeMap<Long, NavigableMap<Bytes, KeyValue>> states = new TreeMap<>(Map.of(1L, new TreeMap<>()));
    private NavigableMap<Bytes, KeyValue> changing = new TreeMap<>();

    /** Handles a request and returns the response. Both include the gRPC length prefix. */
    public synchronized byte[] answer(String path, byte[] request) {
        ProtoReader reader = new ProtoReader(Arrays.copyOfRange(request, 5, request.length));
        changing = new TreeMap<>(now());
        try {
            ProtoWriter answer = switch (path) {
                case "/etcdserverpb.KV/Range" -> range(reader);
                case "/etcdserverpb.KV/Put" -> put(reader);
                case "/etcdserverpb.KV/DeleteRange" -> delete(reader);
                case "/etcdserverpb.KV/Txn" -> txn(reader);
                case "/etcdserverpb.Lease/LeaseGrant" -> grant(reader);
                case "/etcdserverpb.Lease/LeaseRevoke" -> revoke(reader);
                default -> throw new AssertionError(path);
            };
            if (!changing.equals(now())) {
                states.put(revision() + 1, changing);
            }
            ProtoWriter header = new ProtoWriter().number(1, 7).number(2, 8).number(3, revision());
            return answer.message(1, header).toGrpcMessage();
        } catch (MalformedMessageException e) {
            throw new AssertionError(e);
        }
    }

    public synchronized long revision() {
        return states.lastKey();
    }

    /** Returns the current keys and values as strings. */
    public synchronized Map<String, String> entries() {
        Map<String, String> entries = new TreeMap<>();
        now().values().forEach(entry -> entries.put(entry.key(), entry.value()));
        return entries;
    }

    private NavigableMap<Bytes, KeyValue> now() {
        return states.lastEntry().getValue();
    }

    private ProtoWriter range(ProtoReader reader) throws MalformedMessageException {
        Bytes start = NONE;
        Bytes end = NONE;
        long limit = Long.MAX_VALUE;
        NavigableMap<Bytes, KeyValue> state = changing;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> start = reader.bytes();
                case 2 -> end = reader.bytes();
                case 3 -> limit = reader.number();
                case 4 -> state = states.floorEntry(reader.number()).getValue();
                default -> reader.skip();
            }
        }
        List<KeyValue> found = found(state, start, end);
        ProtoWriter answer = new ProtoWriter().flag(3, found.size() > limit).number(4, found.size());
        found.stream().limit(limit).forEach(entry -> answer.message(2, message(entry)));
        return answer;
    }

    private static List<KeyValue> found(NavigableMap<Bytes, KeyValue> state, Bytes start, Bytes end) {
        if (end.isEmpty()) {
            return state.containsKey(start) ? List.of(state.get(start)) : List.of();
        }
        var from = state.tailMap(start, true);
        return List.copyOf((end.equals(NO_END) ? from : from.headMap(end, false)).values());
    }

    private static ProtoWriter message(KeyValue entry) {
        return new ProtoWriter()
                .bytes(1, entry.keyBytes())
                .number(2, entry.createRevision())
                .number(3, entry.modRevision())
                .number(4, entry.version())
                .bytes(5, entry.valueBytes())
                .number(6, entry.leaseId());
    }

    private ProtoWriter put(ProtoReader reader) throws MalformedMessageException {
        Bytes key = NONE;
        Bytes value = NONE;
        long lease = 0;
        boolean keepsLease = false;
        boolean returnsPrevious = false;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> key = reader.bytes();
                case 2 -> value = reader.bytes();
                case 3 -> lease = reader.number();
                case 4 -> returnsPrevious = reader.flag();
                case 6 -> keepsLease = reader.flag();
                default -> reader.skip();
            }
        }
        KeyValue old = changing.get(key);
        long next = revision() + 1;
        changing.put(
                key,
                old == null
                        ? new KeyValue(key, value, next, next, 1, lease)
                        : new KeyValue(
                                key,
                                value,
                                old.createRevision(),
                                next,
                                old.version() + 1,
                                keepsLease ? old.leaseId() : lease));
        return old != null && returnsPrevious ? new ProtoWriter().message(2, message(old)) : new ProtoWriter();
    }

    private ProtoWriter delete(ProtoReader reader) throws MalformedMessageException {
        Bytes start = NONE;
        Bytes end = NONE;
        boolean returnsPrevious = false;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> start = reader.bytes();
                case 2 -> end = reader.bytes();
                case 3 -> returnsPrevious = reader.flag();
                default -> reader.skip();
            }
        }
        List<KeyValue> found = found(changing, start, end);
        found.forEach(entry -> changing.remove(entry.keyBytes()));
        ProtoWriter answer = new ProtoWriter().number(2, found.size());
        if (returnsPrevious) {
            found.forEach(entry -> answer.message(3, message(entry)));
        }
        return answer;
    }

    private static ProtoWriter grant(ProtoReader reader) throws MalformedMessageException {
        ProtoWriter answer = new ProtoWriter();
        while (reader.next()) {
            answer.number(reader.field() == 1 ? 3 : 2, reader.number()); // Echo the requested TTL and lease ID.
        }
        return answer;
    }

    private ProtoWriter revoke(ProtoReader reader) throws MalformedMessageException {
        while (reader.next()) {
            long lease = reader.number();
            changing.values().removeIf(entry -> entry.leaseId() == lease);
        }
        return new ProtoWriter();
    }

    private ProtoWriter txn(ProtoReader reader) throws MalformedMessageException {
        boolean succeeded = true;
        List<ProtoReader> then = new ArrayList<>();
        List<ProtoReader> otherwise = new ArrayList<>();
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> succeeded &= holds(reader.message());
                case 2 -> then.add(reader.message());
                case 3 -> otherwise.add(reader.message());
                default -> reader.skip();
            }
        }
        ProtoWriter answer = new ProtoWriter().flag(2, succeeded);
        for (ProtoReader operation : succeeded ? then : otherwise) {
            operation.next();
            int kind = operation.field();
            ProtoReader request = operation.message();
            ProtoWriter result = switch (kind) {
                case 1 -> range(request);
                case 2 -> put(request);
                case 3 -> delete(request);
                default -> txn(request);
            };
            answer.message(3, new ProtoWriter().message(kind, result));
        }
        return answer;
    }

    /** Supports only "equal" and "not equal" comparisons on a single key's create revision, mod revision or lease. */
    private boolean holds(ProtoReader reader) throws MalformedMessageException {
        Bytes key = NONE;
        boolean isNegated = false;
        long created = -1;
        long modified = -1;
        long lease = -1;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> isNegated = reader.number() == 3;
                case 3 -> key = reader.bytes();
                case 5 -> created = reader.number();
                case 6 -> modified = reader.number();
                case 8 -> lease = reader.number();
                default -> reader.skip();
            }
        }
        KeyValue entry = changing.get(key);
        if (lease >= 0) {
            return (lease == (entry == null ? 0 : entry.leaseId())) != isNegated;
        }
        boolean isEqual = created >= 0
                ? created == (entry == null ? 0 : entry.createRevision())
                : modified == (entry == null ? 0 : entry.modRevision());
        return isEqual != isNegated;
    }
}
