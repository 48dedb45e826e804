package dev.pinwheel.etcd.tck.reference;

import java.io.Serial;

/** Thrown inside an exchange that was cancelled or closed, or whose listener threw. */
final class ExchangeAbortedException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    ExchangeAbortedException() {
        super("the exchange was ended early");
    }
}
