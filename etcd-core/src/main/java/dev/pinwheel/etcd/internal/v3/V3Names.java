package dev.pinwheel.etcd.internal.v3;

/**
 * The names of the v3 API's gRPC methods, and of the operations that observers see. Users' metrics have them as tags,
 * so they never change. An operation has the name of its method where it can; those of leases differ from their methods
 * ({@code LEASE_RPC_…}). The methods for users and roles are named where they are called.
 */
public final class V3Names {
    public static final String AUTH_STATUS = "Auth/AuthStatus";
    public static final String AUTH_AUTHENTICATE = "Auth/Authenticate";
    public static final String AUTH_ROLE_GET = "Auth/RoleGet";

    public static final String CLUSTER_LEADER = "Cluster/Leader";
    public static final String CLUSTER_MEMBER_ADD = "Cluster/MemberAdd";
    public static final String CLUSTER_MEMBER_LIST = "Cluster/MemberList";
    public static final String CLUSTER_MEMBER_PROMOTE = "Cluster/MemberPromote";
    public static final String CLUSTER_MEMBER_REMOVE = "Cluster/MemberRemove";
    public static final String CLUSTER_MEMBER_UPDATE = "Cluster/MemberUpdate";

    public static final String ELECTION_LEADER = "Election/Leader";
    public static final String ELECTION_PROCLAIM = "Election/Proclaim";

    public static final String KV_CHILDREN = "KV/Children";
    public static final String KV_COMPACT = "KV/Compact";
    public static final String KV_DELETE_RANGE = "KV/DeleteRange";
    public static final String KV_PUT = "KV/Put";
    public static final String KV_PUT_ALL = "KV/PutAll";
    public static final String KV_RANGE = "KV/Range";
    // Observers see each page: the application may read slowly, or never reach the end of a scan.
    public static final String KV_SCAN = "KV/Scan";
    public static final String KV_SCAN_PAGE = "KV/ScanPage";
    public static final String KV_TRANSACT = "KV/Transact";
    public static final String KV_TXN = "KV/Txn";

    public static final String LEASE_GRANT = "Lease/Grant";
    public static final String LEASE_RPC_GRANT = "Lease/LeaseGrant";
    public static final String LEASE_RPC_KEEP_ALIVE = "Lease/LeaseKeepAlive";
    public static final String LEASE_RPC_LEASES = "Lease/LeaseLeases";
    public static final String LEASE_RPC_REVOKE = "Lease/LeaseRevoke";
    public static final String LEASE_RPC_TIME_TO_LIVE = "Lease/LeaseTimeToLive";
    public static final String LEASE_LIST = "Lease/List";
    public static final String LEASE_REGISTER = "Lease/Register";
    public static final String LEASE_RENEW = "Lease/Renew";
    public static final String LEASE_REVOKE = "Lease/Revoke";
    public static final String LEASE_TIME_TO_LIVE = "Lease/TimeToLive";
    public static final String LEASE_UPDATE = "Lease/Update";

    public static final String MAINTENANCE_ALARM = "Maintenance/Alarm";
    public static final String MAINTENANCE_COMPACT = "Maintenance/Compact";
    public static final String MAINTENANCE_DEFRAGMENT = "Maintenance/Defragment";
    public static final String MAINTENANCE_HASH_KV = "Maintenance/HashKV";
    public static final String MAINTENANCE_MOVE_LEADER = "Maintenance/MoveLeader";
    public static final String MAINTENANCE_SNAPSHOT = "Maintenance/Snapshot";
    public static final String MAINTENANCE_STATUS = "Maintenance/Status";

    public static final String WATCH_WATCH = "Watch/Watch";

    private V3Names() {}
}
