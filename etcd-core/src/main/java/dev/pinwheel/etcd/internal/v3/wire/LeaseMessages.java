package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Header;
import dev.pinwheel.etcd.v3.lease.Leases.TimeToLive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes messages for etcd's {@code Lease} service. Requests include the gRPC length prefix. */
public final class LeaseMessages {
    private LeaseMessages() {}

    /**
     * A lease's TTL, as returned by a grant or renewal.
     *
     * @param seconds the TTL; 0 if the lease does not exist
     */
    public record Renewal(long id, long seconds) {

        /** Returns whether the lease exists. */
        public boolean isAlive() {
            return seconds > 0;
        }

        /** Returns the TTL. */
        public Duration ttl() {
            return Duration.ofSeconds(seconds);
        }
    }

    /** Encodes a {@code LeaseGrant} request. */
    public static byte[] grant(long id, Duration ttl) {
        return new ProtoWriter().number(1, ttl.toSeconds()).number(2, id).toGrpcMessage();
    }

    /** Decodes a {@code LeaseGrant} response. */
    public static Renewal granted(byte[] message) throws MalformedMessageException {
        Renewal granted = renewal(message);
        if (!granted.isAlive()) {
            throw new MalformedMessageException("the lease grant response has no TTL");
        }
        return granted;
    }

    /** Encodes a {@code LeaseRevoke} request. */
    public static byte[] revoke(long id) {
        return new ProtoWriter().number(1, id).toGrpcMessage();
    }

    /** Encodes a {@code LeaseKeepAlive} request. */
    public static byte[] renew(long id) {
        return new ProtoWriter().number(1, id).toGrpcMessage();
    }

    /** Decodes a {@code LeaseKeepAlive} response. */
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

    /** Encodes a {@code LeaseTimeToLive} request. {@code withKeys} requires permission to read the lease's keys. */
    public static byte[] timeToLive(long id, boolean withKeys) {
        return new ProtoWriter().number(1, id).flag(2, withKeys).toGrpcMessage();
    }

    /** Decodes a {@code LeaseTimeToLive} response. Empty if the lease does not exist. */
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

    /** Encodes a {@code LeaseLeases} request. */
    public static byte[] list() {
        return new ProtoWriter().toGrpcMessage();
    }

    /** Decodes a {@code LeaseLeases} response. */
    public static List<Long> ids(byte[] message) throws MalformedMessageException {
        HeaderMessages.of(message); // Called only to validate the header.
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
