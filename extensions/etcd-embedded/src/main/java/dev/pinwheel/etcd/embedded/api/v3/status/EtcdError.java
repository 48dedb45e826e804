package dev.pinwheel.etcd.embedded.api.v3.status;

import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;

/** etcd's errors, except for store errors, which are in {@link dev.pinwheel.etcd.embedded.state.v3.RequestError}. */
public enum EtcdError {
    MEMBERS_NOT_STARTED(2, "re-configuration failed due to not enough started members"),
    UNKNOWN_METHOD(2, "unknown method"),
    REQUEST_TOO_LARGE(3, "request is too large"),
    INVALID_MEMBER_URLS(3, "given member URLs are invalid"),
    USER_NAME_EMPTY(3, "user name is empty"),
    ROLE_NAME_EMPTY(3, "role name is empty"),
    AUTHENTICATION_FAILED(3, "authentication failed, invalid user ID or password"),
    PERMISSION_NOT_GIVEN(3, "permission not given"),
    INVALID_AUTH_MANAGEMENT(3, "invalid auth management"),
    WRONG_DOWNGRADE_VERSION_FORMAT(3, "wrong downgrade target version format"),
    INVALID_DOWNGRADE_VERSION(3, "invalid downgrade target version"),
    MEMBER_NOT_FOUND(5, "member not found"),
    PERMISSION_DENIED(7, "permission denied"),
    NO_SPACE(8, "mvcc: database space exceeded"),
    MEMBER_EXISTS(9, "member ID already exist"),
    PEER_URL_EXISTS(9, "Peer URLs already exists"),
    MEMBER_NOT_LEARNER(9, "can only promote a learner member"),
    LEARNER_NOT_READY(9, "can only promote a learner member which is in sync with leader"),
    TOO_MANY_LEARNERS(9, "too many learner members in cluster"),
    ROOT_USER_MISSING(9, "root user does not exist"),
    ROOT_ROLE_MISSING(9, "root user does not have root role"),
    USER_EXISTS(9, "user name already exists"),
    USER_NOT_FOUND(9, "user name not found"),
    ROLE_EXISTS(9, "role name already exists"),
    ROLE_NOT_FOUND(9, "role name not found"),
    ROLE_NOT_GRANTED(9, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(9, "permission is not granted to the role"),
    AUTH_NOT_ENABLED(9, "authentication is not enabled"),
    NOT_LEADER(9, "not leader"),
    BAD_LEADER_TRANSFEREE(9, "bad leader transferee"),
    NO_DOWNGRADE(9, "no inflight downgrade job"),
    DOWNGRADE_IN_PROGRESS(9, "cluster has a downgrade job in progress"),
    UNHEALTHY_CLUSTER(14, "unhealthy cluster"),
    CORRUPT(15, "corrupt cluster"),
    INVALID_TOKEN(16, "invalid auth token");

    private final int code;
    private final String text;

    EtcdError(int code, String text) {
        this.code = code;
        this.text = "etcdserver: " + text;
    }

    /** Returns an exception that ends the call with this error. */
    public StatusException exception() {
        return exception(code, text);
    }

    /** Returns an exception that ends the call with an error that is not in this list. */
    public static StatusException exception(int code, String text) {
        return new StatusException(new GrpcStatus(code, text));
    }
}
