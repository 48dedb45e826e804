package dev.pinwheel.etcd.transport.jdk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A growable buffer of outgoing frames. Not thread-safe. */
final class FrameBuffer {
    /** The length of a PING ACK frame. */
    static final int PING_ACK_LENGTH = Frames.HEAD + Long.BYTES;

    private static final int SMALL = 8 * 1024;
    private static final int LARGE = 256 * 1024;
    private static final int MAX_NUMBER_LENGTH = 6;

    private byte[] bytes = new byte[SMALL];
    private int count;

    int size() {
        return count;
    }

    /** Returns the frames, for sending. */
    ByteBuffer content() {
        return ByteBuffer.wrap(bytes, 0, count);
    }

    /** Empties the buffer, and shrinks it if it has grown large. */
    void clear() {
        count = 0;
        if (bytes.length > LARGE) {
            bytes = new byte[SMALL];
        }
    }

    /** Starts a frame, and returns its position for {@link #end}. */
    int begin(int type, int flags, int stream) {
        reserve(Frames.HEAD);
        int start = count;
        count += 3; // The length, which is not known yet.
        put(type);
        put(flags);
        putInt(stream);
        return start;
    }

    /** Ends a frame. */
    void end(int start) {
        int length = count - start - Frames.HEAD;
        bytes[start] = (byte) (length >> 16);
        bytes[start + 1] = (byte) (length >> 8);
        bytes[start + 2] = (byte) length;
    }

    /** Ends a HEADERS frame. If the header block is too long, moves the excess into CONTINUATION frames. */
    void endBlock(int start, int stream) {
        int rest = start + Frames.HEAD + Frames.MAX_PAYLOAD;
        if (count <= rest) {
            bytes[start + 4] |= Frames.END_HEADERS;
            end(start);
            return;
        }
        byte[] left = Arrays.copyOfRange(bytes, rest, count);
        count = rest;
        end(start);
        for (int from = 0; from < left.length; from += Frames.MAX_PAYLOAD) {
            int length = Math.min(Frames.MAX_PAYLOAD, left.length - from);
            int flags = from + length == left.length ? Frames.END_HEADERS : 0;
            frame(Frames.CONTINUATION, flags, stream, left, from, length);
        }
    }

    /** Adds a frame whose payload is a part of an array. */
    void frame(int type, int flags, int stream, byte[] from, int start, int length) {
        int frame = begin(type, flags, stream);
        put(from, start, length);
        end(frame);
    }

    /** Adds a frame whose payload is a 32-bit integer. */
    void frame(int type, int stream, int number) {
        int frame = begin(type, 0, stream);
        reserve(Integer.BYTES);
        putInt(number);
        end(frame);
    }

    /** Adds a PING ACK frame. */
    void pingAck(long payload) {
        int frame = begin(Frames.PING, Frames.ACK, 0);
        reserve(Long.BYTES);
        putInt((int) (payload >> Integer.SIZE));
        putInt((int) payload);
        end(frame);
    }

    /** Adds one setting to a SETTINGS frame. */
    void setting(int name, int value) {
        reserve(Short.BYTES + Integer.BYTES);
        put(0);
        put(name);
        putInt(value);
    }

    void put(byte[] from, int start, int length) {
        reserve(length);
        System.arraycopy(from, start, bytes, count, length);
        count += length;
    }

    /**
     * Adds an HPACK integer with a prefix of {@code bits} bits (RFC 7541, section 5.1).
     *
     * @param firstBits the high bits of the first byte, which precede the prefix
     */
    void number(int firstBits, int bits, int number) {
        reserve(MAX_NUMBER_LENGTH);
        int maxPrefix = (1 << bits) - 1;
        if (number < maxPrefix) {
            put(firstBits | number);
            return;
        }
        put(firstBits | maxPrefix);
        int rest = number - maxPrefix;
        for (; rest > 0x7f; rest >>>= 7) {
            put((rest & 0x7f) | 0x80);
        }
        put(rest);
    }

    /** Adds an HPACK string literal, without Huffman coding. */
    void text(String text) {
        byte[] encoded = text.getBytes(ISO_8859_1);
        number(0, 7, encoded.length);
        put(encoded, 0, encoded.length);
    }

    private void reserve(int more) {
        if (bytes.length - count < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, count + more));
        }
    }

    private void put(int value) {
        bytes[count++] = (byte) value;
    }

    private void putInt(int value) {
        put(value >> 24);
        put(value >> 16);
        put(value >> 8);
        put(value);
    }
}
