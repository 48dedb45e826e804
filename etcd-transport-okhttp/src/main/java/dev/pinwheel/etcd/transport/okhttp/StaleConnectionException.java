package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a pooled connection has ended or is full. Nothing has been sent, so the request can use another connection.
 */
final class StaleConnectionException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    StaleConnectionException() {
        super("the pooled connection is no longer usable");
    }
}
