package dev.pinwheel.etcd.internal.v3.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Puts the messages of a gRPC response together from chunks of any size. Each message follows a prefix of five bytes: a
 * flag for compression, and the length. Not thread-safe.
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
    private long toDrop; // The rest of a response that has a change above the limit.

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
     * Creates a reader for a stream of watches. It returns the changes of a long message in parts, while the rest is
     * under way; see {@link WatchPart}. A change above the limit costs only the rest of its own message; see
     * {@link WatchResponse#isTooLarge}.
     *
     * @param limit the largest part to accept, in bytes
     */
    public static GrpcMessageReader ofWatches(int limit) {
        return new GrpcMessageReader(limit, true);
    }

    /**
     * Reads a whole chunk, and returns the messages that it completes.
     *
     * @throws MalformedMessageException if a message is compressed, is larger than the limit, or is none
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
        message = NONE; // A stream can stay open for hours.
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
            splitThreshold = 2 * messageBytes; // The next change is long, so there is no use in looking at each chunk.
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
            // The length is only what the server claims, so the memory grows with what has arrived.
            message = Arrays.copyOf(message, (int) Math.min(length, Math.max(needed, 2L * message.length)));
        }
        chunk.get(message, messageBytes, count);
        messageBytes = needed;
    }
}
