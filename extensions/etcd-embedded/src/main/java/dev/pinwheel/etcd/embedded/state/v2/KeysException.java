package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.io.Serial;

/** Thrown to reject a keys API request. */
public final class KeysException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private final KeysErrorCode code;
    private final transient Bytes cause;

    public KeysException(KeysErrorCode code, String cause) {
        super(code.message() + ": " + cause, null, false, false);
        this.code = code;
        this.cause = new Bytes(cause);
    }

    static KeysException of(KeysErrorCode code, Key key) {
        return new KeysException(code, key.isRoot() ? "" : key.path());
    }

    static KeysException rootIsReadOnly() {
        return new KeysException(KeysErrorCode.ROOT_IS_READ_ONLY, Key.ROOT.path());
    }

    /** Returns the error to send. {@code index} is the store's index, or 0 if the request never reached the store. */
    public KeysError at(long index) {
        return new KeysError(code, cause, index);
    }
}
