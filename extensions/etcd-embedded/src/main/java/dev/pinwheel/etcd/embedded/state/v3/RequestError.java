package dev.pinwheel.etcd.embedded.state.v3;

/** Why a member rejects a request, with etcd's message and gRPC status code. */
public enum RequestError {
    KEY_MISSING(3, "etcdserver: key is not provided"),
    VALUE_PROVIDED(3, "etcdserver: value is provided"),
    LEASE_PROVIDED(3, "etcdserver: lease is provided"),
    TOO_MANY_OPERATIONS(3, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(3, "etcdserver: duplicate key given in txn request"),
    INVALID_SORT_OPTION(3, "etcdserver: invalid sort option"),
    /** Also returned if a transaction contains an empty operation. */
    KEY_NOT_FOUND(3, "etcdserver: key not found"),
    LEASE_NOT_FOUND(5, "etcdserver: requested lease not found"),
    LEASE_EXISTS(9, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(11, "etcdserver: too large lease TTL"),
    COMPACTED(11, "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION(11, "etcdserver: mvcc: required revision is a future revision"),
    NO_LEADER(14, "etcdserver: no leader"),
    LEADER_CHANGED(14, "etcdserver: leader changed"),
    TIMEOUT(14, "etcdserver: request timed out"),
    TIMEOUT_AFTER_LEADER_FAILURE(14, "etcdserver: request timed out, possibly due to previous leader failure"),
    /** Before 3.5, etcd reports an exceeded deadline with the code UNKNOWN. */
    DEADLINE_EXCEEDED_UNKNOWN(2, "context deadline exceeded"),
    DEADLINE_EXCEEDED(4, "context deadline exceeded");

    private final int grpcCode;
    private final String text;

    RequestError(int grpcCode, String text) {
        this.grpcCode = grpcCode;
        this.text = text;
    }

    public int grpcCode() {
        return grpcCode;
    }

    public String text() {
        return text;
    }
}
