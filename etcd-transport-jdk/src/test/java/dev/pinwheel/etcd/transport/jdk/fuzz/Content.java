package dev.pinwheel.etcd.transport.jdk.fuzz;

import java.nio.ByteBuffer;

/** Generates request and response bodies from the call number and byte offset, so that they never have to be stored. */
final class Content {
    private static final int PERIOD = 251;
    private static final byte[] BYTES = new byte[512 * 1024];

    static {
        for (int i = 0; i < BYTES.length; i++) {
            BYTES[i] = (byte) (i % PERIOD);
        }
    }

    private Content() {}

    static ByteBuffer of(int call, long position, int length) {
        return ByteBuffer.wrap(BYTES, (int) ((call + position) % PERIOD), length);
    }

    static byte[] bytes(int call, long position, int length) {
        byte[] bytes = new byte[length];
        of(call, position, length).get(bytes);
        return bytes;
    }
}
