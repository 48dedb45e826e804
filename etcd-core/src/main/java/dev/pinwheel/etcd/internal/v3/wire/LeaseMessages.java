package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.lease.Leases.TimeToLive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The messages of etcd's service {@code Lease}. Requests have gRPC's prefix. */
public final class LeaseMessages {
    private LeaseMessages() {}

    /**
     * The time to live of a lease, as etcd has granted or renewed it.
     *
     * @param seconds 0 if the lease does not exist
     */
    public record Renewal(long id, long seconds) {

        /** Returns whether the lease exists. */
        public boolean isAlive() {
            return seconds > 0;
        }

        /** Returns the time to live. */
        public Duration ttl() {
            return Duration.ofSeconds(seconds);
        }
    }

    /** The request of {@code LeaseGrant}. */
    public static byte[] grant(long id, Duration ttl) {
        return new ProtoWriter().number(1, ttl.toSeconds()).number(2, id).toGrpcMessage();
    }

    /** Reads the response of {@code LeaseGrant}. */
    public static Renewal granted(byte[] message) throws MalformedMessageException {
        Renewal granted = renewal(message);
        if (!granted.isAlive()) {
            throw new MalformedMessageException("the lease grant response has no TTL");
        }
        return granted;
    }

    /** The request of {@code LeaseRevoke}. */
    public static byte[] revoke(long id) {
        return new ProtoWriter().number(1, id).toGrpcMessage();
    }

    /** A request of {@code LeaseKeepAlive}. */
    public static byte[] renew(long id) {
        return new ProtoWriter().number(1, id).toGrpcMessage();
    }

    /** Reads a response of {@code LeaseKeepAlive}. */
    public static Renewal renewal(byte[] message) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        Header header = null;
        long id = 0;
        long seconds = 0;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> header = HeaderMessages.read(reader.message());
                case 2 -> id = reader.number();
                case 3 -> seconds = reader.number();
                default -> reader.skip();
            }
        }
        HeaderMessages.require(header);
        return new Renewal(id, seconds);
    }

    /** The request of {@code LeaseTimeToLive}. Asking for the keys needs the right to read them. */
    public static byte[] timeToLive(long id, boolean withKeys) {
        return new ProtoWriter().number(1, id).flag(2, withKeys).toGrpcMessage();
    }

    /** Reads the response of {@code LeaseTimeToLive}. Empty if the lease does not exist. */
    public static Optional<TimeToLive> timeToLive(Namespace namespace, byte[] message)
            throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        Header header = null;
        long seconds = 0;
        long granted = 0;
        List<Bytes> keys = new ArrayList<>();
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> header = HeaderMessages.read(reader.message());
                case 3 -> seconds = reader.number();
                case 4 -> granted = reader.number();
                case 5 -> namespace.inside(reader.bytes()).ifPresent(keys::add);
                default -> reader.skip();
            }
        }
        HeaderMessages.require(header);
        return seconds < 0
                ? Optional.empty()
                : Optional.of(new TimeToLive(Duration.ofSeconds(granted), Duration.ofSeconds(seconds), keys));
    }

    /** The request of {@code LeaseLeases}. */
    public static byte[] list() {
        return new ProtoWriter().toGrpcMessage();
    }

    /** Reads the response of {@code LeaseLeases}. */
    public static List<Long> ids(byte[] message) throws MalformedMessageException {
        HeaderMessages.of(message); // Only checks it.
        return ProtoReader.repeated(message, 2, field -> id(field.message()));
    }

    private static long id(ProtoReader lease) throws MalformedMessageException {
        long id = 0;
        while (lease.next(1)) {
            id = lease.number();
        }
        return id;
    }
}
