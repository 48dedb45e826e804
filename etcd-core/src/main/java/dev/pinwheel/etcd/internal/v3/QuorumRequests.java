package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.protocol.Request;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The allowlist of v3 requests whose responses prove a quorum (F13.3). Add a method only if, in every supported etcd
 * version, a follower with a hung disk cannot complete it. A missing method only costs a probe, whereas a wrong entry
 * keeps the client on a member with stale data.
 */
public final class QuorumRequests {
    private static final Set<String> PATHS = Stream.of(
                    V3Names.KV_RANGE,
                    V3Names.KV_PUT,
                    V3Names.KV_DELETE_RANGE,
                    V3Names.KV_TXN,
                    V3Names.KV_COMPACT,
                    V3Names.LEASE_RPC_GRANT,
                    V3Names.LEASE_RPC_REVOKE,
                    V3Names.CLUSTER_MEMBER_ADD,
                    V3Names.CLUSTER_MEMBER_PROMOTE,
                    V3Names.CLUSTER_MEMBER_REMOVE,
                    V3Names.CLUSTER_MEMBER_UPDATE,
                    V3Names.MAINTENANCE_ALARM,
                    V3Names.AUTH_AUTHENTICATE,
                    "Auth/AuthEnable",
                    "Auth/AuthDisable",
                    "Auth/RoleAdd",
                    "Auth/RoleDelete",
                    "Auth/RoleGrantPermission",
                    "Auth/RoleRevokePermission",
                    "Auth/UserAdd",
                    "Auth/UserDelete",
                    "Auth/UserGrantRole",
                    "Auth/UserRevokeRole",
                    "Auth/UserChangePassword")
            .map(method -> GrpcCalls.PACKAGE + method)
            .collect(Collectors.toUnmodifiableSet());

    private QuorumRequests() {}

    /** The subject of a transaction that has nothing to check or execute. A member serves it without a quorum. */
    public record EmptyTxn(Object description) {
        /** Returns the text for messages. */
        @Override
        public String toString() {
            return description.toString();
        }
    }

    static boolean contains(Request request) {
        return !request.kind().isLocal() && PATHS.contains(request.path()) && !(request.subject() instanceof EmptyTxn);
    }
}
