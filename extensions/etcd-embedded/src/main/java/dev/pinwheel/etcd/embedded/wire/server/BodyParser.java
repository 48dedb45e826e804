package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads the body of one request. */
interface BodyParser {

    /** Reads bytes up to the end of the body, and returns whether the body has ended. */
    boolean parse(ByteBuffer in);

    /** Returns the parse error if the body is malformed. */
    default Optional<String> error() {
        return Optional.empty();
    }

    /** Reads a body of a known length. */
    static BodyParser ofLength(RequestBody body, long length) {
        return new BodyParser() {
            private long left = length;

            @Override
            public boolean parse(ByteBuffer in) {
                int count = (int) Math.min(left, in.remaining());
                body.append(in, count);
                left -= count;
                return left == 0;
            }
        };
    }
}
