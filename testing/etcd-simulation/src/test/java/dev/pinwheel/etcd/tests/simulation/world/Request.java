package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.api.v3.KvCodec;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Comparison;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A unary request, or one client message on a stream.
 *
 * @param number a zero-based sequence number, shared by all clients
 * @param method the gRPC method, such as {@code KV/Txn} or {@code Watch/Watch}
 * @param operation the store operation, or empty for watches, renewals, and lease or member queries
 */
public record Request(
        int number,
        String client,
        String method,
        int member,
        Duration sentAt,
        Optional<StoreRequest<?>> operation,
        ProtoMessage message) {

    public boolean isWrite() {
        return operation.filter(StoreRequest::isWrite).isPresent();
    }

    /**
     * Returns whether this request looks like a health probe. Probes that read an application key are not recognized.
     */
    public boolean isProbe() {
        return method.equals("Cluster/MemberList")
                || isEmptyTransaction()
                || (operation.orElse(null) instanceof Range range && range.key().equals(Bytes.utf8("health")));
    }

    boolean isEmptyTransaction() {
        return operation.orElse(null) instanceof Transaction txn
                && txn.comparisons().isEmpty()
                && txn.success().isEmpty()
                && txn.failure().isEmpty();
    }

    /** Returns the keys that this request refers to. For a range, only the start key is included. */
    public List<Bytes> keys() {
        if (method.equals("Watch/Watch")) {
            return message.has(1) ? List.of(message.message(1).bytes(1)) : List.of();
        }
        return parts().flatMap(Request::keysOf).distinct().toList();
    }

    /** Returns the leases that this request renews, asks about, or attaches a key to. */
    public List<Long> leases() {
        if (method.equals("Lease/LeaseKeepAlive") || method.equals("Lease/LeaseTimeToLive")) {
            return List.of(message.number(1));
        }
        return parts().flatMap(
                        part -> part instanceof Put put && put.lease() != 0 ? Stream.of(put.lease()) : Stream.empty())
                .toList();
    }

    private Stream<StoreRequest<?>> parts() {
        return operation.stream().flatMap(Request::withSteps);
    }

    private static Stream<StoreRequest<?>> withSteps(StoreRequest<?> operation) {
        Stream<StoreRequest<?>> steps = operation instanceof Transaction txn
                ? Stream.concat(txn.success().stream(), txn.failure().stream()).flatMap(Request::withSteps)
                : Stream.empty();
        return Stream.concat(Stream.of(operation), steps);
    }

    private static Stream<Bytes> keysOf(StoreRequest<?> operation) {
        if (operation instanceof Put put) {
            return Stream.of(put.key());
        } else if (operation instanceof Range range) {
            return Stream.of(range.key());
        } else if (operation instanceof DeleteRange deletion) {
            return Stream.of(deletion.key());
        }
        return operation instanceof Transaction txn ? txn.comparisons().stream().map(Comparison::key) : Stream.empty();
    }

    @Override
    public String toString() {
        return "#" + number + " " + client + " to member " + member + ": " + method + " " + Descriptions.of(this);
    }

    static Optional<StoreRequest<?>> decode(String method, ProtoMessage message) {
        try {
            return switch (method) {
                case "Lease/LeaseGrant" -> Optional.of(new LeaseGrant(message.number(2), message.number(1)));
                case "Lease/LeaseRevoke" -> Optional.of(new LeaseRevocation(message.number(1)));
                default -> KvCodec.request(method, message);
            };
        } catch (RequestException malformed) {
            throw new IllegalArgumentException("the client has sent a malformed " + method, malformed);
        }
    }
}
