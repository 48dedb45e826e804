package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v3.wire.MaintenanceMessages;
import java.net.URI;
import java.util.Optional;

/**
 * The reads that tell whether a request is safe during an upgrade from etcd 3.4 (C15.1). Each takes the subject of that
 * request, so that a failure names the application's call.
 */
public final class Prechecks {
    private Prechecks() {}

    /** The subject of these reads. They are marked as probes, so that they do not consume a test's faults. */
    record Subject(Object call) {
        /** Returns the text for messages. */
        @Override
        public String toString() {
            return call.toString();
        }
    }

    /** What the check has shown about the member that served it. */
    public enum Member {
        RUNS_3_4,
        /** The member runs 3.5, and another one runs 3.4. */
        AHEAD_OF_3_4,
        /** The user does not exist, or lacks the root role that the check needs. */
        DENIES_USER,
        /** The cluster is past 3.4, or a proxy denies the check. */
        OTHER
    }

    /**
     * Asks whether a downgrade to 3.3 would be valid, which changes nothing. etcd 3.4 lacks this method. Later versions
     * reject it unless the oldest member, even one that is down, runs 3.4.
     */
    public static ApiCall<Member> validateDowngrade(Object call) {
        ApiCall<Member> validate = GrpcCalls.of(
                V3Names.MAINTENANCE_DOWNGRADE,
                MaintenanceMessages.validateDowngrade("3.3.0"),
                CallKind.READ,
                new Subject(call),
                _ -> Member.AHEAD_OF_3_4);
        return GrpcCalls.orIfRefused(validate, "unknown method Downgrade", Member.RUNS_3_4);
    }

    /**
     * Fails if the user lacks the root role and the member is older than 3.6. Such a user may not be allowed to read
     * the member's version, but only those versions deny a hash with the prefix "auth: ". The revision is in the
     * future, so that no member computes the hash.
     */
    public static ApiCall<Boolean> requireRootBefore36(Object call) {
        byte[] hash = MaintenanceMessages.hashKv(Long.MAX_VALUE);
        Request request = GrpcCalls.request(V3Names.MAINTENANCE_HASH_KV, hash, CallKind.READ, new Subject(call));
        return new ApiCall<>(request, (sent, response) -> {
            Optional<GrpcStatus> denial =
                    GrpcStatus.of(response).filter(status -> status.text().contains("auth: "));
            if (denial.isPresent()) {
                throw Refusals.of(sent, response, denial.get());
            }
            return true;
        });
    }

    /** Returns the endpoint of a member that has a quorum. A rejection shows that too, so it is ignored. */
    public static ApiCall<URI> findQuorum(Object call) {
        return new ApiCall<>(
                GrpcCalls.request(V3Names.KV_RANGE, V3Protocol.HEALTH, CallKind.READ, new Subject(call)),
                (_, response) -> response.endpoint());
    }
}
