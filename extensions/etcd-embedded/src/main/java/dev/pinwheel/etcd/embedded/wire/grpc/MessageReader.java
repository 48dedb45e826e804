package dev.pinwheel.etcd.embedded.wire.grpc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Splits the body of a request into messages. Not thread-safe. Do not use it after an exception. */
final class MessageReader {
    private static final int PREFIX_LENGTH = 5;
    private static final byte[] NOTHING = {};

    private final int max;
    private final boolean isGzip;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_LENGTH);
    private byte[] message = NOTHING;
    private int size;

    /**
     * Creates a reader.
     *
     * @param max limit for one message
     * @param isGzip whether the client may send compressed messages
     */
    MessageReader(int max, boolean isGzip) {
        this.max = max;
        this.isGzip = isGzip;
    }

    /** Returns the next message, or empty if more input is needed. */
    Optional<byte[]> next(ByteBuffer in) throws CallException {
        while (prefix.hasRemaining() && in.hasRemaining()) {
            prefix.put(in.get());
            if (!prefix.hasRemaining()) {
                checkPrefix();
            }
        }
        if (prefix.hasRemaining()) {
            return Optional.empty();
        }
        int length = prefix.getInt(1);
        int count = Math.min(length - size, in.remaining());
        if (size + count > message.length) {
            // Grow the buffer as data arrives, rather than trusting the length prefix.
            message = Arrays.copyOf(message, Math.min(length, Math.max(size + count, 2 * message.length)));
        }
        in.get(message, size, count);
        size += count;
        return size < length ? Optional.empty() : Optional.of(complete());
    }

    /** Returns whether a message has begun but is not complete. */
    boolean isWithinMessage() {
        return prefix.position() > 0;
    }

    private void checkPrefix() throws CallException {
        int format = prefix.get(0);
        if (format != 0 && format != 1) {
            throw new CallException(GrpcStatus.INTERNAL, "grpc: received unexpected payload format " + (format & 0xff));
        }
        if (format == 1 && !isGzip) {
            throw new CallException(GrpcStatus.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
        }
        requireValidSize(Integer.toUnsignedLong(prefix.getInt(1)));
    }

    private byte[] complete() throws CallException {
        byte[] complete = prefix.get(0) == 1 ? decompressed(message) : message;
        message = NOTHING;
        size = 0;
        prefix.clear();
        return complete;
    }

    private byte[] decompressed(byte[] compressed) throws CallException {
        byte[] all;
        try {
            all = Gzip.decompress(compressed, max + 1);
        } catch (IOException malformed) {
            throw new CallException(
                    GrpcStatus.INTERNAL, "grpc: failed to decompress the received message: " + malformed);
        }
        requireValidSize(all.length);
        return all;
    }

    private void requireValidSize(long length) throws CallException {
        if (length > max) {
            throw new CallException(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + length + " vs. " + max + ")");
        }
    }
}
