package dev.pinwheel.etcd.embedded.wire.proto;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes a protobuf message. Omits fields that have their default value, unless a method documents otherwise. */
public final class ProtoWriter {
    private static final int INITIAL_CAPACITY = 64;
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private byte[] buffer = new byte[INITIAL_CAPACITY];
    private int size;

    private ProtoWriter() {}

    /** Writes the fields of a message. */
    @FunctionalInterface
    public interface Content {
        void writeTo(ProtoWriter writer);
    }

    /** Returns the encoded message. */
    public static byte[] encode(Content message) {
        ProtoWriter writer = new ProtoWriter();
        message.writeTo(writer);
        return Arrays.copyOf(writer.buffer, writer.size);
    }

    public ProtoWriter number(int field, long value) {
        if (value != 0) {
            tag(field, VARINT);
            varint(value);
        }
        return this;
    }

    public ProtoWriter flag(int field, boolean value) {
        return number(field, value ? 1 : 0);
    }

    public ProtoWriter text(int field, String value) {
        return value.isEmpty() ? this : item(field, value);
    }

    public ProtoWriter bytes(int field, Bytes value) {
        return value.isEmpty() ? this : item(field, value);
    }

    /** Writes an item of a repeated field, even if it is empty. */
    public ProtoWriter item(int field, Bytes value) {
        return item(field, value.octets().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Writes an item of a repeated field, even if it is empty. */
    public ProtoWriter item(int field, String value) {
        return item(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a nested message, even if it is empty. */
    public ProtoWriter message(int field, Content content) {
        tag(field, LENGTH_DELIMITED);
        // Reserve one byte for the length, which is enough for most messages. Shift the content afterwards if the
        // length needs more.
        reserve(1);
        size++;
        int start = size;
        content.writeTo(this);
        int length = size - start;
        int lengthBytes = sizeOf(length);
        reserve(lengthBytes);
        System.arraycopy(buffer, start, buffer, start + lengthBytes - 1, length);
        size = start - 1;
        varint(length);
        size += length;
        return this;
    }

    private ProtoWriter item(int field, byte[] value) {
        tag(field, LENGTH_DELIMITED);
        varint(value.length);
        reserve(value.length);
        System.arraycopy(value, 0, buffer, size, value.length);
        size += value.length;
        return this;
    }

    private void tag(int field, int type) {
        varint(((long) field << 3) | type);
    }

    private void varint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
    }

    private static int sizeOf(int value) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    private void reserve(int count) {
        if (size + count > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, size + count));
        }
    }
}
