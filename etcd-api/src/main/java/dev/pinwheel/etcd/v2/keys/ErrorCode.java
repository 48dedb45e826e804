package dev.pinwheel.etcd.v2.keys;

/** The error codes of etcd's v2 keys API. Current servers no longer use some of them. */
public enum ErrorCode {
    /** The key, or a directory above it, does not exist. */
    KEY_NOT_FOUND(100),
    /** The node does not have the expected value or index. */
    COMPARE_FAILED(101),
    /** The key is a directory, but the request needs a key with a value. */
    NOT_A_FILE(102),
    /** The cluster accepts no more members. */
    NO_MORE_PEER(103),
    /** The key has a value, but the request needs a directory. */
    NOT_A_DIRECTORY(104),
    /** The key already exists. */
    NODE_EXISTS(105),
    /** The key is reserved. */
    KEY_IS_RESERVED(106),
    /** The root directory cannot be changed. */
    ROOT_IS_READ_ONLY(107),
    /** The directory has children, perhaps hidden ones. */
    DIRECTORY_NOT_EMPTY(108),
    /** Another member has the peer address. */
    PEER_ADDRESS_EXISTS(109),
    /** The credentials are missing or wrong, or the user's roles do not allow the request. */
    UNAUTHORIZED(110),
    /** The request has no value. */
    VALUE_REQUIRED(200),
    /** The request has an empty {@code prevValue}. */
    PREV_VALUE_REQUIRED(201),
    /** The TTL is not a number. */
    TTL_NOT_A_NUMBER(202),
    /** An index is not a number. */
    INDEX_NOT_A_NUMBER(203),
    /** The request has neither a value nor a TTL. */
    VALUE_OR_TTL_REQUIRED(204),
    /** The timeout is not a number. */
    TIMEOUT_NOT_A_NUMBER(205),
    /** The request has no name. */
    NAME_REQUIRED(206),
    /** The request has neither an index nor a value. */
    INDEX_OR_VALUE_REQUIRED(207),
    /** The request has both an index and a value. */
    INDEX_VALUE_MUTEX(208),
    /** A field of the request is invalid. */
    INVALID_FIELD(209),
    /** The request's form is malformed or too large. */
    INVALID_FORM(210),
    /** A refresh must not have a value. */
    REFRESH_VALUE(211),
    /** A refresh must have a TTL. */
    REFRESH_TTL_REQUIRED(212),
    /** The member could not confirm the request through Raft, because it timed out, has no quorum, or is stopping. */
    RAFT_INTERNAL(300),
    /** There is no leader. */
    DURING_LEADER_ELECTION(301),
    /** The server ended the watch while it recovered its store. */
    WATCHER_CLEARED(400),
    /** The watched index is no longer in the member's event history. */
    EVENT_INDEX_CLEARED(401),
    /** A stand-by member failed. */
    STANDBY_INTERNAL(402),
    /** The active size is out of range. */
    INVALID_ACTIVE_SIZE(403),
    /** The removal delay is out of range. */
    INVALID_REMOVE_DELAY(404),
    /** A client inside the server failed. */
    CLIENT_INTERNAL(500),
    /** Any other code. {@link KeysException#number()} returns its number. */
    UNKNOWN(0);

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    /** Returns the number in etcd's JSON, or 0 for {@link #UNKNOWN}. */
    public int number() {
        return number;
    }

    /** Returns the code with this number in etcd's JSON, or {@link #UNKNOWN}. */
    public static ErrorCode ofNumber(int number) {
        for (ErrorCode code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return UNKNOWN;
    }
}
