package dev.pinwheel.etcd.v2.keys;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spi.ServerText;
import java.io.Serial;
import java.net.URI;

/**
 * Thrown when etcd rejects a key operation. Nothing was changed.
 *
 * <p>If a {@code prevValue} comparison fails, only {@link #detail()} has the expected and the stored value. The message
 * omits them, because they may be secret.
 */
public final class KeysException extends RefusedException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final int number;
    private final String serverMessage;
    private final String detail;
    private final long index;
    private final URI endpoint;

    /**
     * Creates an exception. Its message includes the detail, except after a failed comparison.
     *
     * @param call the method and path of the request
     * @param index the store's index, or 0 if the request did not reach the store
     */
    public KeysException(String call, int number, String serverMessage, String detail, long index, URI endpoint) {
        this(
                call,
                number,
                serverMessage,
                detail,
                number == ErrorCode.COMPARE_FAILED.number() ? "" : detail,
                index,
                endpoint);
    }

    /**
     * Creates an exception whose message includes only a part of the detail.
     *
     * @param shownDetail the part of the detail that has no values, which may be empty
     */
    public KeysException(
            String call,
            int number,
            String serverMessage,
            String detail,
            String shownDetail,
            long index,
            URI endpoint) {
        super(reasonOf(number), describe(call, number, serverMessage, shownDetail, index, endpoint));
        this.number = number;
        this.serverMessage = requireNonNull(serverMessage, "serverMessage");
        this.detail = requireNonNull(detail, "detail");
        this.index = index;
        this.endpoint = requireNonNull(endpoint, "endpoint");
    }

    /** Returns the error code, for a {@code switch}. */
    public ErrorCode code() {
        return ErrorCode.ofNumber(number);
    }

    /** Returns the error code as the server sent it. */
    public int number() {
        return number;
    }

    /** Returns etcd's message, such as "Key not found". */
    public String serverMessage() {
        return serverMessage;
    }

    /** Returns etcd's details, such as the path that is missing. They may contain values: do not parse them. */
    public String detail() {
        return detail;
    }

    /** Returns the store's index when etcd rejected the request, or 0 if the request did not reach the store. */
    public long index() {
        return index;
    }

    /** Returns the endpoint that responded, as it was configured. */
    public URI endpoint() {
        return endpoint;
    }

    /** Returns whether the key, or a directory above it, does not exist. */
    public boolean isKeyNotFound() {
        return code() == ErrorCode.KEY_NOT_FOUND;
    }

    /** Returns whether the node did not match {@code prevValue} or {@code prevIndex}. */
    public boolean isCompareFailed() {
        return code() == ErrorCode.COMPARE_FAILED;
    }

    /** Returns whether the key already exists. */
    public boolean isNodeExists() {
        return code() == ErrorCode.NODE_EXISTS;
    }

    private static Reason reasonOf(int number) {
        return switch (ErrorCode.ofNumber(number)) {
            case KEY_NOT_FOUND -> Reason.NOT_FOUND;
            case NODE_EXISTS -> Reason.ALREADY_EXISTS;
            case UNAUTHORIZED -> Reason.PERMISSION_DENIED;
            default -> Reason.OTHER;
        };
    }

    private static String describe(
            String call, int number, String serverMessage, String detail, long index, URI endpoint) {
        String remedy = number == ErrorCode.UNAUTHORIZED.number()
                ? ". Check the client's credentials and the user's role permissions"
                : "";
        return call + " was rejected: " + ServerText.printable(serverMessage)
                + (detail.isEmpty() ? "" : ": " + ServerText.printable(detail)) + " (code " + number + ", index "
                + index + ", from " + endpoint + ")" + remedy;
    }
}
