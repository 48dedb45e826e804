package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes a protobuf message. Fields with their default value are left out, as in all proto3 messages. */
final class ProtoWriter {
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;
    private static final int MAX_VARINT_BYTES = 10;

    private byte[] data = new byte[64];
    private int length;

    /** Writes an integer or an enum. */
    ProtoWriter number(int field, long value) {
        return value == 0 ? this : oneofNumber(field, value);
    }

    ProtoWriter flag(int field, boolean value) {
        return number(field, value ? 1 : 0);
    }

    ProtoWriter bytes(int field, Bytes value) {
        return value.isEmpty() ? this : oneofBytes(field, value);
    }

    /** Writes the concatenation of {@code start} and {@code rest} as one value. */
    ProtoWriter bytes(int field, Bytes start, Bytes rest) {
        if (start.isEmpty()) {
            return bytes(field, rest);
        }
        startContent(field, start.length() + rest.length());
        return append(start).append(rest);
    }

    ProtoWriter text(int field, String value) {
        return bytes(field, Bytes.utf8(value));
    }

    /** Writes a number even if it is 0, because its presence says which field of a oneof is set. */
    ProtoWriter oneofNumber(int field, long value) {
        varint((long) field << 3 | VARINT);
        varint(value);
        return this;
    }

    /** Writes the value even if it is empty, because its presence says which field of a oneof is set. */
    ProtoWriter oneofBytes(int field, Bytes value) {
        startContent(field, value.length());
        return append(value);
    }

    private ProtoWriter append(Bytes content) {
        content.copyTo(data, length);
        length += content.length();
        return this;
    }

    ProtoWriter message(int field, ProtoWriter message) {
        startContent(field, message.length);
        System.arraycopy(message.data, 0, data, length, message.length);
        length += message.length;
        return this;
    }

    /** Returns the message with the gRPC length prefix: a zero compression flag and a four-byte length. */
    byte[] toGrpcMessage() {
        return ByteBuffer.allocate(GrpcMessageReader.PREFIX_LENGTH + length)
                .put((byte) 0)
                .putInt(length)
                .put(data, 0, length)
                .array();
    }

    private void startContent(int field, int contentLength) {
        varint((long) field << 3 | LENGTH_DELIMITED);
        varint(contentLength);
        makeRoom(contentLength);
    }

    private void varint(long value) {
        makeRoom(MAX_VARINT_BYTES);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            data[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        data[length++] = (byte) rest;
    }

    private void makeRoom(int bytes) {
        if (data.length - length < bytes) {
            data = Arrays.copyOf(data, Math.max(2 * data.length, Math.addExact(length, bytes)));
        }
    }
}
