package dev.pinwheel.etcd.embedded.wire.server;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Collects a request body, and drops it when it becomes too large. */
final class RequestBody {
    private final int max;
    private ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
    private boolean tooLarge;

    RequestBody(int max) {
        this.max = max;
    }

    void append(ByteBuffer in, int count) {
        tooLarge |= count > max - bytes.size();
        if (tooLarge) {
            bytes = new ByteArrayOutputStream(0);
            in.position(in.position() + count);
        } else {
            byte[] part = new byte[count];
            in.get(part);
            bytes.writeBytes(part);
        }
    }

    boolean isTooLarge() {
        return tooLarge;
    }

    /** Returns the body as a string with one character per byte. */
    String text() {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }
}
