package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.embedded.api.v3.KvCodec;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * A request or stream message, and its outcome if known. {@code client} is empty if it was sent on behalf of another
 * application.
 */
final class SentRequest {
    final String client;
    final String method;
    final byte[] bytes;
    final Duration sentAt;

    private final ProtoMessage message;
    private final Optional<StoreRequest<?>> operation;
    private final StoreRecorder storeRecorder;
    private volatile Optional<Duration> departure = Optional.empty();
    private volatile Optional<Response> response = Optional.empty();
    private volatile boolean isRefused;

    record Response(ProtoMessage message, Duration time) {}

    SentRequest(String client, String method, byte[] bytes, StoreRecorder storeRecorder) {
        this.client = client;
        this.method = method;
        this.bytes = bytes.clone();
        this.message = new ProtoMessage(bytes);
        this.operation = decode(method, message);
        this.storeRecorder = storeRecorder;
        this.sentAt = storeRecorder.now();
    }

    /** Records that the request is now being forwarded to etcd. */
    void depart() {
        departure = Optional.of(storeRecorder.now());
    }

    void answer(ProtoMessage answer) {
        storeRecorder.see(answer);
        response = Optional.of(new Response(answer, storeRecorder.now()));
        if (isGrant()) {
            storeRecorder.granted(lease());
        }
    }

    /** Records that etcd rejected the request, so it changed nothing. */
    void refuse() {
        isRefused = true;
    }

    /** Returns when the request was forwarded to etcd, or empty if it was rejected or never forwarded. */
    Optional<Duration> departure() {
        return departure.filter(_ -> !isRefused);
    }

    Optional<Response> response() {
        return response;
    }

    boolean isProbe() {
        return method.equals("Cluster/MemberList")
                || (method.equals("KV/Range") && message.bytes(1).equals(Bytes.utf8("health")));
    }

    boolean isGrant() {
        return method.equals("Lease/LeaseGrant");
    }

    boolean revokes(long lease) {
        return method.equals("Lease/LeaseRevoke") && message.number(1) == lease;
    }

    /** Returns the lease ID of a grant or renewal, or 0 if it is unknown. */
    long lease() {
        return response.map(answer -> answer.message().number(2)).orElse(isGrant() ? message.number(2) : 0);
    }

    /** Returns whether the TTL in etcd's response guarantees that the lease is still alive at the given time. */
    boolean guaranteesLeaseAt(long lease, Duration time) {
        return (isGrant() || method.equals("Lease/LeaseKeepAlive"))
                && lease() == lease
                && response.map(answer -> answer.message().number(3))
                        .filter(ttl -> ttl > 0 && sentAt.plusSeconds(ttl).compareTo(time) > 0)
                        .isPresent();
    }

    /** Returns the decoded KV operation, or empty for other services. */
    Optional<StoreRequest<?>> operation() {
        return operation;
    }

    private static Optional<StoreRequest<?>> decode(String method, ProtoMessage message) {
        try {
            return KvCodec.request(method, message);
        } catch (RequestException malformed) {
            throw new IllegalArgumentException("the client has sent a malformed " + method, malformed);
        }
    }

    /** Returns whether the response shows that this request created the given revision. */
    boolean hasMade(long revision) {
        return response.map(Response::message)
                .filter(answer -> answer.message(1).number(3) == revision)
                .filter(answer -> switch (method) {
                    case "KV/DeleteRange" -> answer.number(2) > 0;
                    case "KV/Txn" -> hasWritten(answer);
                    default -> true;
                })
                .isPresent();
    }

    private static boolean hasWritten(ProtoMessage txn) {
        return txn.messages(3).stream()
                .anyMatch(result -> result.has(2)
                        || result.message(3).number(2) > 0
                        || (result.has(4) && hasWritten(result.message(4))));
    }

    @Override
    public String toString() {
        return client + " " + method + " " + operation().map(Object::toString).orElseGet(() -> ids(message));
    }

    private String ids(ProtoMessage request) {
        return method.startsWith("Lease/") ? Long.toString(request.number(isGrant() ? 2 : 1)) : "";
    }
}
