package dev.pinwheel.etcd.internal.v3.lease;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.internal.v3.WorkFailures;
import dev.pinwheel.etcd.internal.v3.wire.LeaseMessages;
import dev.pinwheel.etcd.internal.v3.wire.LeaseMessages.Renewal;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.v3.lease.Leases.TimeToLive;
import dev.pinwheel.etcd.v3.lease.Leases.Times;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Builds calls to etcd's {@code Lease} service, without starting them. */
public final class LeaseOperations {
    /** How log and exception messages refer to a grant. */
    static final String GRANT = "lease grant";

    private LeaseOperations() {}

    /** Returns a random lease ID. The client chooses the IDs itself, so that it can safely retry a grant. */
    static long newId(ClientRuntime runtime) {
        return runtime.randomId() & Long.MAX_VALUE;
    }

    /** Returns the call that grants a lease. It is safe to retry, because the client chooses the ID. */
    static ApiCall<Renewal> grant(long id, Duration ttl, Object subject) {
        return GrpcCalls.of(
                V3Names.LEASE_RPC_GRANT,
                LeaseMessages.grant(id, Ttl.require(ttl)),
                CallKind.RETRY_SAFE_WRITE,
                subject,
                LeaseMessages::granted);
    }

    /** Grants a lease with an ID that a prepared write already refers to. Returns the TTL that etcd granted. */
    static Steps<Duration> grantForWrite(long id, Duration ttl) {
        ApiCall<Renewal> grant = grant(id, ttl, GRANT);
        ApiCall<Optional<Duration>> granted = new ApiCall<>(grant.request(), (request, response) -> {
            try {
                return Optional.of(grant.reader().read(request, response).ttl());
            } catch (RefusedException refused) {
                if (refused.reason() == Reason.ALREADY_EXISTS && response.isRepeated()) {
                    return Optional.empty(); // An earlier attempt granted the lease.
                }
                throw refused;
            }
        });
        return granted.then(time -> time.map(Steps::done).orElseGet(() -> readOrGrant(id, ttl)));
    }

    /** Reads the TTL of a lease that an earlier attempt granted. Grants the lease again if it no longer exists. */
    private static Steps<Duration> readOrGrant(long id, Duration ttl) {
        return times(id).then(found -> Steps.done(found.granted()), failure -> {
            if (Refusals.is(failure, Reason.LEASE_NOT_FOUND)) {
                return grantForWrite(id, ttl);
            }
            throw WorkFailures.unknown(failure);
        });
    }

    /**
     * Revokes a lease, and returns false if it definitely did not exist. A "not found" error could come from the wrong
     * cluster (C10), because etcd's errors carry no cluster ID. It is therefore confirmed with a read, whose response
     * does include the ID.
     */
    public static Steps<Boolean> revoke(long id) {
        return requestRevoke(id)
                .then(first -> first == RevokeResult.REVOKED
                        ? Steps.done(true)
                        : confirmMissing(id, first)
                                .map(second -> second != RevokeResult.MISSING || first != RevokeResult.MISSING));
    }

    /** etcd's response to a revoke request. */
    private enum RevokeResult {
        REVOKED,
        MISSING,
        /** The lease was not found, but an earlier attempt without a response may have revoked it. */
        MISSING_AFTER_DOUBT
    }

    private static Steps<RevokeResult> confirmMissing(long id, RevokeResult first) {
        return read(id, Namespace.NONE, false)
                .then(found -> found.isPresent() ? requestRevoke(id) : Steps.done(first))
                .then(Steps::done, failure -> {
                    throw first == RevokeResult.MISSING ? failure : WorkFailures.unknown(failure);
                });
    }

    private static ApiCall<RevokeResult> requestRevoke(long id) {
        ApiCall<RevokeResult> revoke = GrpcCalls.of(
                V3Names.LEASE_RPC_REVOKE,
                LeaseMessages.revoke(id),
                CallKind.RETRY_SAFE_WRITE,
                "revocation of " + name(id),
                _ -> RevokeResult.REVOKED);
        return new ApiCall<>(revoke.request(), (request, response) -> {
            try {
                return revoke.reader().read(request, response);
            } catch (RefusedException refused) {
                if (refused.reason() == Reason.LEASE_NOT_FOUND) {
                    return response.isRepeated() ? RevokeResult.MISSING_AFTER_DOUBT : RevokeResult.MISSING;
                }
                throw refused;
            }
        });
    }

    public static ApiCall<TimeToLive> timeToLive(long id, Namespace namespace) {
        return state(id, namespace, true);
    }

    public static ApiCall<Times> times(long id) {
        return state(id, Namespace.NONE, false).map(state -> new Times(state.granted(), state.remaining()));
    }

    private static ApiCall<TimeToLive> state(long id, Namespace namespace, boolean withKeys) {
        return read(id, namespace, withKeys).map(found -> found.orElseThrow(() -> missing(id)));
    }

    private static ApiCall<Optional<TimeToLive>> read(long id, Namespace namespace, boolean withKeys) {
        return GrpcCalls.of(
                V3Names.LEASE_RPC_TIME_TO_LIVE,
                LeaseMessages.timeToLive(id, withKeys),
                CallKind.READ,
                "TTL lookup for " + name(id),
                message -> LeaseMessages.timeToLive(namespace, message));
    }

    /**
     * Lists the leases. A member lists them from its local data, so a linearizable read first makes it catch up. The
     * read's response is ignored, because etcd catches up before it checks permissions.
     */
    public static Steps<List<Long>> list(Request quorumProbe, String subject) {
        Request read = new Request(
                quorumProbe.method(), quorumProbe.path(), "", quorumProbe.body(), CallKind.READ, subject, 0);
        ApiCall<Boolean> catchUp = new ApiCall<>(read, (_, _) -> true);
        return catchUp.then(_ -> GrpcCalls.of(
                V3Names.LEASE_RPC_LEASES, LeaseMessages.list(), CallKind.READ, subject, LeaseMessages::ids));
    }

    public static RefusedException missing(long id) {
        return new RefusedException(
                Reason.LEASE_NOT_FOUND, name(id) + " not found: it expired, was revoked, or never existed");
    }

    /** Returns the name of a lease for messages, with its ID as etcdctl shows it. */
    public static String name(long id) {
        return "lease " + Long.toHexString(id);
    }
}
