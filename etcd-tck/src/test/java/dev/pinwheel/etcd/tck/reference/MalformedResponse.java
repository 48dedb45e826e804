package dev.pinwheel.etcd.tck.reference;

import java.io.IOException;
import java.io.Serial;

/** Thrown when the response is not valid HTTP (T5.2). */
final class MalformedResponse extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    MalformedResponse(String what) {
        super(what);
    }
}
