package dev.pinwheel.etcd.internal.v3.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a protobuf message field by field:
 *
 * <pre>{@code
 * while (reader.next()) {
 *     switch (reader.field()) {
 *         case 1 -> name = reader.text();
 *         default -> reader.skip();
 *     }
 * }
 * }</pre>
 */
final class ProtoReader {
    static final int VARINT = 0;
    static final int LENGTH_DELIMITED = 2;

    private static final int FIXED_64 = 1;
    private static final int FIXED_32 = 5;
    private static final int TAG_OF_FIELD_1 = 1 << 3;

    private final byte[] data;
    private final int end;
    private int position;
    private int tag;

    ProtoReader(byte[] message) {
        this(message, 0, message.length);
    }

    /** Creates a reader for a slice of {@code data}. */
    ProtoReader(byte[] data, int start, int end) {
        this.data = data;
        this.position = start;
        this.end = end;
    }

    /** Reads the value of the current field. */
    interface FieldReader<T> {
        T read(ProtoReader field) throws MalformedMessageException;
    }

    /** Reads all values of a repeated field, and skips the other fields. */
    static <T> List<T> repeated(byte[] message, int field, FieldReader<T> each) throws MalformedMessageException {
        ProtoReader reader = new ProtoReader(message);
        List<T> values = new ArrayList<>();
        while (reader.next(field)) {
            values.add(each.read(reader));
        }
        return values;
    }

    /** Returns the number of bytes that are left. */
    int remaining() {
        return end - position;
    }

    /** Moves to the next field. Returns false at the end of the message. */
    boolean next() throws MalformedMessageException {
        if (position == end) {
            return false;
        }
        byte first = data[position];
        if (first >= TAG_OF_FIELD_1) {
            tag = first; // Fast path: fields 1 to 15 have single-byte tags.
            position++;
            return true;
        }
        long next = varint();
        tag = (int) next;
        if (next != tag || field() == 0) {
            throw new MalformedMessageException("the message has an invalid field tag: " + next);
        }
        return true;
    }

    /** Moves to the next field with this number, and skips the others. Returns false at the end of the message. */
    boolean next(int wanted) throws MalformedMessageException {
        while (next()) {
            if (field() == wanted) {
                return true;
            }
            skip();
        }
        return false;
    }

    /** The number of the field. */
    int field() {
        return tag >>> 3;
    }

    /** The number of the field and its wire type: {@code field << 3 | type}. */
    int tag() {
        return tag;
    }

    /** Reads an integer or an enum. */
    long number() throws MalformedMessageException {
        require(VARINT);
        return varint();
    }

    boolean flag() throws MalformedMessageException {
        return number() != 0;
    }

    Bytes bytes() throws MalformedMessageException {
        int start = skipContent();
        return Bytes.of(data, start, position);
    }

    /** Returns a view of the value without copying it. */
    ByteBuffer buffer() throws MalformedMessageException {
        int start = skipContent();
        return ByteBuffer.wrap(data, start, position - start);
    }

    /** Returns the value without {@code prefix}. Throws if the value does not start with that prefix. */
    Bytes bytesAfter(Bytes prefix) throws MalformedMessageException {
        int start = skipContent();
        int rest = start + prefix.length();
        if (rest != start && (rest > position || !prefix.equals(Bytes.of(data, start, rest)))) {
            throw new MalformedMessageException("the response has a key outside namespace " + prefix);
        }
        return Bytes.of(data, rest, position);
    }

    String text() throws MalformedMessageException {
        int start = skipContent();
        return new String(data, start, position - start, UTF_8);
    }

    /** Returns a reader for the message in this field. */
    ProtoReader message() throws MalformedMessageException {
        int start = skipContent();
        return new ProtoReader(data, start, position);
    }

    /** Skips a field that this client does not know. */
    void skip() throws MalformedMessageException {
        switch (tag & 7) {
            case VARINT -> varint();
            case FIXED_64 -> advance(Long.BYTES);
            case LENGTH_DELIMITED -> skipContent();
            case FIXED_32 -> advance(Integer.BYTES);
            default -> throw new MalformedMessageException("field " + field() + " has unknown wire type " + (tag & 7));
        }
    }

    /** Skips a length-delimited value, and returns the offset at which its content starts. */
    private int skipContent() throws MalformedMessageException {
        require(LENGTH_DELIMITED);
        long length = varint();
        int start = position;
        advance(length);
        return start;
    }

    private void advance(long length) throws MalformedMessageException {
        if (length < 0 || length > end - position) {
            throw endsInsideField();
        }
        position += (int) length;
    }

    private void require(int wireType) throws MalformedMessageException {
        if ((tag & 7) != wireType) {
            throw new MalformedMessageException(
                    "field " + field() + " has wire type " + (tag & 7) + " instead of " + wireType);
        }
    }

    /** Reads a varint without checking the wire type. To read a field's value this way, check its tag first. */
    long varint() throws MalformedMessageException {
        byte next = nextByte();
        long result = next & 0x7f;
        for (int shift = 7; next < 0; shift += 7) {
            if (shift >= Long.SIZE) {
                throw new MalformedMessageException("the message has a varint longer than 64 bits");
            }
            next = nextByte();
            result |= (next & 0x7fL) << shift;
        }
        return result;
    }

    private byte nextByte() throws MalformedMessageException {
        if (position >= end) {
            throw endsInsideField();
        }
        return data[position++];
    }

    private MalformedMessageException endsInsideField() {
        return new MalformedMessageException("the message is truncated in field " + field());
    }
}
