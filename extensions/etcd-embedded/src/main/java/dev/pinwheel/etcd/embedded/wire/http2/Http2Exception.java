package dev.pinwheel.etcd.embedded.wire.http2;

import java.net.ProtocolException;

/** An HTTP/2 connection error: the peer violated the protocol, so the connection must be closed. */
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
