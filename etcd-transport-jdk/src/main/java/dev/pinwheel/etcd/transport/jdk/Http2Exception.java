package dev.pinwheel.etcd.transport.jdk;

import java.io.Serial;
import java.net.ProtocolException;

/** A connection error: the server violated HTTP/2, or exceeded one of this client's limits. */
final class Http2Exception extends ProtocolException {
    @Serial
    private static final long serialVersionUID = 1L;

    Http2Exception(String message) {
        super(message);
    }
}
