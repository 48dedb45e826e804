package dev.pinwheel.etcd.embedded.request;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Rejects gRPC paths that etcd does not have, because a fault for such a path would never be injected. */
final class GrpcPaths {
    /** Also covers a service without a method, and an operation name from the client's metrics, such as /KV/Put. */
    private static final Pattern LOOKS_LIKE_GRPC = Pattern.compile("/(\\w+(\\.\\w+)+/|\\w+pb\\.|[A-Z]\\w*/).*");

    private static final Map<String, List<String>> METHODS = Map.of(
            "etcdserverpb.KV", List.of("Range", "RangeStream", "Put", "DeleteRange", "Txn", "Compact"),
            "etcdserverpb.Watch", List.of("Watch"),
            "etcdserverpb.Lease",
                    List.of("LeaseGrant", "LeaseRevoke", "LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases"),
            "etcdserverpb.Cluster", List.of("MemberAdd", "MemberRemove", "MemberUpdate", "MemberList", "MemberPromote"),
            "etcdserverpb.Maintenance",
                    List.of("Alarm", "Status", "Defragment", "Hash", "HashKV", "Snapshot", "MoveLeader", "Downgrade"),
            "etcdserverpb.Auth",
                    List.of(
                            "AuthEnable",
                            "AuthDisable",
                            "AuthStatus",
                            "Authenticate",
                            "UserAdd",
                            "UserGet",
                            "UserList",
                            "UserDelete",
                            "UserChangePassword",
                            "UserGrantRole",
                            "UserRevokeRole",
                            "RoleAdd",
                            "RoleGet",
                            "RoleList",
                            "RoleDelete",
                            "RoleGrantPermission",
                            "RoleRevokePermission"),
            "v3lockpb.Lock", List.of("Lock", "Unlock"),
            "v3electionpb.Election", List.of("Campaign", "Proclaim", "Leader", "Observe", "Resign"),
            "grpc.health.v1.Health", List.of("Check", "Watch"));

    private GrpcPaths() {}

    /**
     * Accepts all plain HTTP paths, and the paths of etcd's gRPC methods.
     *
     * @param allowsService whether the path may name a whole service
     */
    static void check(String path, boolean allowsService) {
        if (!LOOKS_LIKE_GRPC.matcher(path).matches()) {
            return;
        }
        String[] parts = path.substring(1).split("/", 2);
        String method = parts.length == 2 ? parts[1] : "";
        List<String> methods = METHODS.get(parts[0]);
        if (methods == null) {
            throw unknown(path, "Use one of the services " + new TreeSet<>(METHODS.keySet()));
        }
        if (!methods.contains(method) && !(allowsService && method.isEmpty())) {
            throw unknown(path, "Use one of this service's methods " + methods);
        }
    }

    private static IllegalArgumentException unknown(String path, String fix) {
        return new IllegalArgumentException("path is not a gRPC method of etcd: \"" + path + "\". " + fix);
    }
}
