package dev.pinwheel.etcd.internal.protocol;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.internal.failover.CallKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request that any endpoint can answer.
 *
 * @param path the encoded path below the endpoint, such as "/v2/keys/foo"
 * @param query the encoded query, or an empty string
 * @param body what to send as the body, or null
 * @param kind whether it may be repeated
 * @param subject what messages call the request, by its {@code toString}; null for the method and the path
 * @param cutOffAt the client stops reading a body with more bytes, and gives a {@link Response} without body and
 *     trailers; 0 to read all of it
 */
public record Request(
        String method,
        String path,
        String query,
        @Nullable RequestBody body,
        CallKind kind,
        @Nullable Object subject,
        int cutOffAt) {

    /** What a request is about, with advice for those that no endpoint can answer in time. */
    public interface Subject {
        /** Returns what to do instead, such as "read less at once"; empty if there is nothing better. */
        String advice();
    }

    /** The subject of a request that has to differ from each earlier one that may still arrive. */
    public interface Replaceable {
        /** Gives up the last request, which may have been applied, and returns the one to send instead. */
        Request replacement();
    }

    /**
     * The subject of a request that several calls share.
     *
     * @param largestCall the most bytes that one of them adds
     */
    public record Shared(String text, long largestCall) {
        /** Returns the text for messages. */
        @Override
        public String toString() {
            return text;
        }
    }

    /** The subject of a request that only the leader accepts. Followers reject it instead of forwarding it. */
    public record ForLeader(String text) {
        /** Returns the text for messages. */
        @Override
        public String toString() {
            return text;
        }
    }

    /** A request that messages call by its method and path. */
    public Request(String method, String path, String query, @Nullable RequestBody body, CallKind kind) {
        this(method, path, query, body, kind, null, 0);
    }

    /** A plain read of a path. */
    public static Request read(String path) {
        return new Request("GET", path, "", null, CallKind.READ);
    }

    /** A write that must not reach the cluster twice. */
    public static Request write(String method, String path, @Nullable RequestBody body) {
        return new Request(method, path, "", body, CallKind.WRITE);
    }

    /** Returns the same request, whose response is dropped if it is longer than this or than the body limit. */
    public Request cutOff(int maxBytes) {
        return new Request(method, path, query, body, kind, subject, maxBytes);
    }

    /** Returns what to send after this request, if it may have been applied. */
    public Request afterDoubt() {
        return subject instanceof Replaceable replaceable ? replaceable.replacement() : this;
    }

    /** Returns the path and the query. */
    public String target() {
        return query.isEmpty() ? path : path + "?" + query;
    }

    /** Returns the bytes of its call, or of the largest one. Small calls take no longer to send if they are joined. */
    public long callBytes() {
        if (subject instanceof Shared shared) {
            return shared.largestCall();
        }
        return body == null ? 0 : body.bytes().length;
    }

    /**
     * Whether to try again while no endpoint processes the request. Serializable gets need no leader, so their
     * transaction was refused by a learner, which answers each of them alone.
     */
    public boolean waitsForLeader() {
        return !(subject instanceof Shared && kind.isLocal());
    }

    /** Whether only the leader accepts this request, and one of the failures is a follower's rejection. */
    public boolean wasRejectedByFollower(List<EndpointFailure> failures) {
        return subject instanceof ForLeader
                && failures.stream().anyMatch(failure -> failure.description().contains("not leader"));
    }

    /** Returns the advice as the end of a message. */
    String advice() {
        return subject instanceof Subject known && !known.advice().isEmpty() ? "; " + known.advice() : "";
    }

    /** Leaves out the query and the body, because they can hold secrets. */
    @Override
    public String toString() {
        return subject == null ? method + " " + path : subject.toString();
    }
}
