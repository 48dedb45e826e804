package dev.pinwheel.etcd.embedded.wire.proto;

import dev.pinwheel.etcd.embedded.state.v2.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the fields of a protobuf message, one after the other. Not thread-safe.
 *
 * <pre>{@code
 * while (message.next()) {
 *     switch (message.field()) {
 *         case 1 -> key = message.bytes();
 *         case 3 -> lease = message.number();
 *         default -> {} // skipped
 *     }
 * }
 * }</pre>
 *
 * <p>All methods throw a {@link MalformedMessageException} if the bytes are no valid message.
 */
public final class ProtoReader {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;
    private static final int MAX_VARINT_BITS = 64;

    private final byte[] data;
    private final int end;
    private int position;
    private int field;
    private int type;
    private boolean unread;

    public ProtoReader(byte[] message) {
        this(message, 0, message.length);
    }

    private ProtoReader(byte[] data, int start, int end) {
        this.data = data;
        this.position = start;
        this.end = end;
    }

    /** Moves to the next field. Returns false at the end of the message. */
    public boolean next() {
        if (unread) {
            skip();
        }
        if (position == end) {
            return false;
        }
        long tag = varint();
        type = (int) (tag & 7);
        field = (int) (tag >>> 3);
        if (field <= 0 || tag >>> 32 != 0) {
            throw new MalformedMessageException("proto: illegal tag " + tag);
        }
        unread = true;
        return true;
    }

    /** Returns the number of the current field. */
    public int field() {
        return field;
    }

    /** Reads a message of integers. Returns the values by their fields, with 0 for those that are missing. */
    public long[] numbers(int fields) {
        long[] values = new long[fields + 1];
        while (next()) {
            if (field <= fields) {
                values[field] = number();
            }
        }
        return values;
    }

    /** Returns the value of an integer or enum. */
    public long number() {
        expect(VARINT);
        return varint();
    }

    /** Returns the value of an enum. Unknown values are possible. */
    public int choice() {
        return (int) number();
    }

    public boolean flag() {
        return number() != 0;
    }

    /** Returns the values of a repeated enum, which can have one field for all values or one for each. */
    public List<Integer> choices() {
        if (type != LENGTH_DELIMITED) {
            return List.of(choice());
        }
        ProtoReader packed = message();
        List<Integer> values = new ArrayList<>();
        while (packed.position < packed.end) {
            values.add((int) packed.varint());
        }
        return List.copyOf(values);
    }

    public Bytes bytes() {
        int start = start();
        return new Bytes(new String(data, start, position - start, StandardCharsets.ISO_8859_1));
    }

    public String text() {
        int start = start();
        return new String(data, start, position - start, StandardCharsets.UTF_8);
    }

    /** Returns a reader for a message within this one. */
    public ProtoReader message() {
        int start = start();
        return new ProtoReader(data, start, position);
    }

    /** Returns where the value starts, and moves behind it. */
    private int start() {
        expect(LENGTH_DELIMITED);
        long length = varint();
        int start = position;
        advance(length);
        return start;
    }

    private void expect(int expected) {
        if (type != expected) {
            throw new MalformedMessageException("proto: wrong wireType = " + type + " for field " + field);
        }
        unread = false;
    }

    private void skip() {
        unread = false;
        switch (type) {
            case VARINT -> varint();
            case FIXED_64 -> advance(Long.BYTES);
            case LENGTH_DELIMITED -> advance(varint());
            case FIXED_32 -> advance(Integer.BYTES);
            default -> throw new MalformedMessageException("proto: illegal wireType " + type);
        }
    }

    private void advance(long length) {
        if (length < 0 || length > end - position) {
            throw new MalformedMessageException("unexpected EOF");
        }
        position += (int) length;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < MAX_VARINT_BITS; shift += 7) {
            if (position == end) {
                throw new MalformedMessageException("unexpected EOF");
            }
            byte next = data[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException("proto: integer overflow");
    }
}
