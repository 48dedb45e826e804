package dev.pinwheel.etcd.embedded.wire.http2;

import java.net.ProtocolException;

/** The peer broke a rule of HTTP/2, and the connection must end. */
public final class Http2Exception extends ProtocolException {
    private static final long serialVersionUID = 1;

    private final int code;

    /**
     * Creates an exception.
     *
     * @param code for the GOAWAY frame, see {@link ErrorCode}
     */
    public Http2Exception(int code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns the code for the GOAWAY frame. */
    public int code() {
        return code;
    }
}
