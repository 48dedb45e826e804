package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.io.Serial;

/** Thrown when etcd returns an error to a {@link RawClient}. */
final class RefusedException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    final int errorCode;

    RefusedException(int errorCode) {
        super("etcd refused the call with error code " + errorCode);
        this.errorCode = errorCode;
    }
}
