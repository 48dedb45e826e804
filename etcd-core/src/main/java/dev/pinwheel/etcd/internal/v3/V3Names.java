package dev.pinwheel.etcd.internal.v3;

/**
 * The v3 API's gRPC method names, and the operation names that observers see. They appear as tags in users' metrics, so
 * they must never change.
 *
 * <p>Most operations are named after their gRPC method. Lease operations are not, so their methods have separate
 * {@code LEASE_RPC_*} constants. Most user and role methods are named at their call sites.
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
    // Each page is observed as a separate call, because the application may consume a scan slowly or abandon it.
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
    public static final String MAINTENANCE_DOWNGRADE = "Maintenance/Downgrade";
    public static final String MAINTENANCE_HASH_KV = "Maintenance/HashKV";
    public static final String MAINTENANCE_MOVE_LEADER = "Maintenance/MoveLeader";
    public static final String MAINTENANCE_SNAPSHOT = "Maintenance/Snapshot";
    public static final String MAINTENANCE_STATUS = "Maintenance/Status";

    public static final String WATCH_WATCH = "Watch/Watch";

    private V3Names() {}
}
