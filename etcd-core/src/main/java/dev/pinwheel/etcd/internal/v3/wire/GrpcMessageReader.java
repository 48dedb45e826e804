package dev.pinwheel.etcd.internal.v3.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reassembles gRPC messages from response chunks of any size. Each message has a five-byte prefix: a compression flag
 * and the length. Not thread-safe.
 */
public final class GrpcMessageReader {
    static final int PREFIX_LENGTH = 5;

    /**
     * Memory to reserve for a message before its content arrives. Fits a snapshot message, which is just over 32 KiB.
     */
    private static final int FIRST_BUFFER = 33 * 1024;

    private static final byte[] NONE = {};

    private final int limit;
    private final boolean isWatchStream;

    private long prefix;
    private int prefixBytes;
    private long length;
    private byte[] message = NONE;
    private int messageBytes;
    private int splitThreshold;
    private long toDrop; // Bytes left to skip in a watch response with an oversized event.

    /**
     * Creates a reader for one response.
     *
     * @param limit the largest message to accept, in bytes
     */
    public GrpcMessageReader(int limit) {
        this(limit, false);
    }

    private GrpcMessageReader(int limit, boolean isWatchStream) {
        this.limit = limit;
        this.isWatchStream = isWatchStream;
    }

    /**
     * Creates a reader for a watch stream. It splits a large message into fragments, and returns them while the rest is
     * still arriving; see {@link WatchPart}. If an event exceeds the limit, the reader drops the rest of that message
     * but keeps reading the stream; see {@link WatchResponse#isTooLarge}.
     *
     * @param limit the largest fragment to accept, in bytes
     */
    public static GrpcMessageReader ofWatches(int limit) {
        return new GrpcMessageReader(limit, true);
    }

    /**
     * Reads a whole chunk, and returns the messages that it completes.
     *
     * @throws MalformedMessageException if a message is compressed or exceeds the limit, or if the data is not gRPC
     */
    public List<byte[]> read(ByteBuffer chunk) throws MalformedMessageException {
        List<byte[]> messages = new ArrayList<>(1);
        while (chunk.hasRemaining()) {
            if (toDrop > 0) {
                int count = (int) Math.min(chunk.remaining(), toDrop);
                chunk.position(chunk.position() + count);
                toDrop -= count;
                continue;
            }
            if (prefixBytes < PREFIX_LENGTH) {
                prefix = prefix << Byte.SIZE | (chunk.get() & 0xff);
                prefixBytes++;
                if (prefixBytes < PREFIX_LENGTH) {
                    continue;
                }
                startMessage();
            }
            readContent(chunk);
            if (messageBytes == length) {
                messages.add(message);
                endMessage();
            } else if (isWatchStream && messageBytes >= Math.min(splitThreshold, limit)) {
                takePart().ifPresent(messages::add);
            }
        }
        return messages;
    }

    private void endMessage() {
        message = NONE; // Release the buffer, because a stream can stay open for hours.
        prefixBytes = 0;
    }

    private Optional<byte[]> takePart() throws MalformedMessageException {
        Optional<WatchPart> found = WatchPart.of(message, messageBytes);
        if (found.isEmpty() || found.get().length() == 0) {
            if (messageBytes == limit) {
                byte[] notice = found.orElseThrow(() -> tooLarge(length)).tooLarge(message);
                toDrop = length - messageBytes;
                endMessage();
                return Optional.of(notice);
            }
            // The next event is large, so wait for twice as much data instead of rescanning after every chunk.
            splitThreshold = 2 * messageBytes;
            return Optional.empty();
        }
        WatchPart part = found.get();
        byte[] taken = part.message(message);
        message = part.rest(message, messageBytes);
        messageBytes = message.length;
        length -= part.length();
        splitThreshold = WatchPart.SPLIT_THRESHOLD;
        return Optional.of(taken);
    }

    private void startMessage() throws MalformedMessageException {
        long flag = prefix >> Integer.SIZE;
        long announced = prefix & 0xffff_ffffL;
        prefix = 0;
        if (flag != 0) {
            throw new MalformedMessageException(
                    flag == 1 ? "the message is compressed, but compression was not requested" : "not a gRPC message");
        }
        if (announced > limit && !isWatchStream) {
            throw tooLarge(announced);
        }
        length = announced;
        message = new byte[(int) Math.min(length, FIRST_BUFFER)];
        messageBytes = 0;
        splitThreshold = WatchPart.SPLIT_THRESHOLD;
    }

    private MalformedMessageException tooLarge(long bytes) {
        return new MalformedMessageException("the message is " + bytes + " bytes, which exceeds the limit of " + limit);
    }

    private void readContent(ByteBuffer chunk) {
        int count = (int) Math.min(chunk.remaining(), Math.min(length, limit) - messageBytes);
        int needed = messageBytes + count;
        if (needed > message.length) {
            // Grow the buffer as data arrives, rather than trusting the length that the server announced.
            message = Arrays.copyOf(message, (int) Math.min(length, Math.max(needed, 2L * message.length)));
        }
        chunk.get(message, messageBytes, count);
        messageBytes = needed;
    }
}
