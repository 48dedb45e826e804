package dev.pinwheel.etcd.tests.simulation.real;

import dev.pinwheel.etcd.embedded.api.v3.KvCodec;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.time.Duration;
import java.util.Optional;

/** A request, or one message on a stream, and what is known of its fate. The client is empty for another program. */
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

    /** Notes that the request is now really on its way. */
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

    /** Notes that the request has certainly changed nothing. */
    void refuse() {
        isRefused = true;
    }

    /** Returns when the request has left. Empty if it cannot have changed anything. */
    Optional<Duration> departure() {
        return departure.filter(time -> !isRefused);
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

    /** Returns the lease of a grant or a renewal; 0 if it is unknown. */
    long lease() {
        return response.map(answer -> answer.message().number(2)).orElse(isGrant() ? message.number(2) : 0);
    }

    /** Returns whether etcd has promised, in its response to this request, that a lease lives at that time. */
    boolean promises(long lease, Duration time) {
        return (isGrant() || method.equals("Lease/LeaseKeepAlive"))
                && lease() == lease
                && response.map(answer -> answer.message().number(3))
                        .filter(ttl -> ttl > 0 && sentAt.plusSeconds(ttl).compareTo(time) > 0)
                        .isPresent();
    }

    /** Returns what the request asks of the keys. */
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

    /** Returns whether the response says that the request has made this revision. */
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
