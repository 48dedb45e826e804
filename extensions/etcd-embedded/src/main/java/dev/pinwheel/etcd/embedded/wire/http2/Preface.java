package dev.pinwheel.etcd.embedded.wire.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;

/** The HTTP/2 client connection preface. */
public final class Preface {
    public static final int LENGTH = 24;

    private static final ByteBuffer BYTES = ByteBuffer.wrap("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII))
            .asReadOnlyBuffer();

    private Preface() {}

    /** Returns a copy of the preface. */
    public static byte[] bytes() {
        byte[] copy = new byte[LENGTH];
        BYTES.get(0, copy);
        return copy;
    }

    /** Returns whether these bytes are the preface, or the start of it. Does not change the buffer. */
    public static boolean isStartedBy(ByteBuffer in) {
        int count = Math.min(in.remaining(), LENGTH);
        return BYTES.slice(0, count).equals(in.slice(in.position(), count));
    }
}
