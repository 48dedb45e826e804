package dev.pinwheel.etcd.embedded.wire.proto;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A received protobuf message, accessed by field number. A missing field has its default value. If a field occurs
 * twice, the last value wins.
 *
 * <p>The constructor and all methods throw a {@link MalformedMessageException} if the input is not a valid message.
 */
public final class ProtoMessage {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final List<Field> fields = new ArrayList<>();

    private record Field(int id, int type, long number, ByteBuffer content) {}

    public ProtoMessage(byte[] message) {
        this(ByteBuffer.wrap(message));
    }

    private ProtoMessage(ByteBuffer message) {
        ByteBuffer in = message.duplicate();
        while (in.hasRemaining()) {
            fields.add(readField(in));
        }
    }

    public boolean has(int field) {
        return oneOf(field, field) != 0;
    }

    /**
     * Returns which field is set in the oneof that spans the numbers {@code first} to {@code last}, or 0 if none is.
     */
    public int oneOf(int first, int last) {
        return fields.stream()
                .mapToInt(Field::id)
                .filter(id -> id >= first && id <= last)
                .reduce(0, (_, later) -> later);
    }

    public long number(int field) {
        return last(field, VARINT).number();
    }

    /** Returns the value of an enum. Unknown values are possible. */
    public int choice(int field) {
        return (int) number(field);
    }

    public boolean flag(int field) {
        return number(field) != 0;
    }

    public Bytes bytes(int field) {
        return bytes(last(field, LENGTH_DELIMITED));
    }

    public String text(int field) {
        return bytes(field).toString();
    }

    public ProtoMessage message(int field) {
        return new ProtoMessage(last(field, LENGTH_DELIMITED).content());
    }

    public List<String> texts(int field) {
        return all(field, LENGTH_DELIMITED).stream()
                .map(one -> bytes(one).toString())
                .toList();
    }

    public List<ProtoMessage> messages(int field) {
        return all(field, LENGTH_DELIMITED).stream()
                .map(one -> new ProtoMessage(one.content()))
                .toList();
    }

    /** Returns the values of a repeated enum field, whether packed or not. */
    public List<Integer> choices(int field) {
        List<Integer> values = new ArrayList<>();
        for (Field one : fields) {
            if (one.id() == field && one.type() == LENGTH_DELIMITED) {
                for (ByteBuffer packed = one.content().duplicate(); packed.hasRemaining(); ) {
                    values.add((int) varint(packed));
                }
            } else if (one.id() == field) {
                values.add((int) ofType(VARINT, one).number());
            }
        }
        return values;
    }

    private Field last(int field, int type) {
        List<Field> found = all(field, type);
        return found.isEmpty() ? new Field(field, type, 0, EMPTY) : found.getLast();
    }

    private List<Field> all(int field, int type) {
        return fields.stream()
                .filter(one -> one.id() == field)
                .map(one -> ofType(type, one))
                .toList();
    }

    private static Field ofType(int type, Field field) {
        if (field.type() != type) {
            throw new MalformedMessageException("proto: wrong wireType = " + field.type() + " for field " + field.id());
        }
        return field;
    }

    private static Bytes bytes(Field field) {
        return new Bytes(
                StandardCharsets.ISO_8859_1.decode(field.content().duplicate()).toString());
    }

    private static Field readField(ByteBuffer in) {
        long tag = varint(in);
        int id = (int) (tag >>> 3);
        int type = (int) (tag & 7);
        if (id <= 0 || tag >>> 32 != 0) {
            throw new MalformedMessageException("proto: illegal tag " + tag);
        }
        return switch (type) {
            case VARINT -> new Field(id, type, varint(in), EMPTY);
            case FIXED_64 -> new Field(id, type, 0, take(in, Long.BYTES));
            case LENGTH_DELIMITED -> new Field(id, type, 0, take(in, varint(in)));
            case FIXED_32 -> new Field(id, type, 0, take(in, Integer.BYTES));
            default -> throw new MalformedMessageException("proto: illegal wireType " + type);
        };
    }

    private static ByteBuffer take(ByteBuffer in, long length) {
        if (length < 0 || length > in.remaining()) {
            throw new MalformedMessageException("unexpected EOF");
        }
        ByteBuffer part = in.slice(in.position(), (int) length);
        in.position(in.position() + (int) length);
        return part;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException(in.hasRemaining() ? "proto: integer overflow" : "unexpected EOF");
    }
}
