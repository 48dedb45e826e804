package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.api.v3.KvCodec;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.LeaseGrant;
import dev.pinwheel.etcd.embedded.state.v3.LeaseRevocation;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * A unary request, or one message of a client on a stream.
 *
 * @param number counts the requests of all clients, from 0
 * @param method such as {@code KV/Txn} or {@code Watch/Watch}
 * @param operation what it asks of the store; empty for watches, renewals and questions about leases and members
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

    /** Returns whether this looks like a probe. Some probes read a key of the application, and are not recognized. */
    public boolean isProbe() {
        return method.equals("Cluster/MemberList")
                || (operation.orElse(null) instanceof Range range && range.key().equals(Bytes.utf8("health")));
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
