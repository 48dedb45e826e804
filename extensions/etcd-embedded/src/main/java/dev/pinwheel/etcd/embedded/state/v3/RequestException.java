package dev.pinwheel.etcd.embedded.state.v3;

import java.io.Serial;

/** Thrown to reject a v3 request. */
public final class RequestException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    private final RequestError error;

    public RequestException(RequestError error) {
        super(error.text(), null, false, false);
        this.error = error;
    }

    public RequestError error() {
        return error;
    }
}
