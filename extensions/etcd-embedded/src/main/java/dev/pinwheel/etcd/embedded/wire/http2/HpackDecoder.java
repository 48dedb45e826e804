package dev.pinwheel.etcd.embedded.wire.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the header blocks of one connection, in the order in which they arrive (RFC 7541). Not thread-safe. Do not
 * use it after an exception.
 */
public final class HpackDecoder {
    private static final int MAX_TABLE_SIZE = 4_096;
    private static final int OVERHEAD = 32; // Bytes per field (RFC 7541, section 4.1).

    private final int maxListSize;
    private final List<Header> recent = new ArrayList<>(); // The dynamic table, newest entry last.
    private int size;
    private int maxSize = MAX_TABLE_SIZE;

    /** Creates a decoder with no limit on the header list size. */
    public HpackDecoder() {
        this(Integer.MAX_VALUE);
    }

    /**
     * Creates a decoder.
     *
     * @param maxListSize the maximum decoded size of a block, counting each field as its name and value plus 32 bytes
     */
    public HpackDecoder(int maxListSize) {
        this.maxListSize = maxListSize;
    }

    /** Returns the fields of a header block. */
    public List<Header> decode(byte[] block) throws Http2Exception {
        ByteBuffer in = ByteBuffer.wrap(block);
        List<Header> fields = new ArrayList<>();
        int left = maxListSize;
        try {
            while (in.hasRemaining()) {
                int first = in.get(in.position());
                if ((first & 0xe0) == 0x20) {
                    resize(number(in, 5));
                } else {
                    Header field = next(in, first);
                    left -= size(field);
                    if (left < 0) {
                        throw malformed("headers of more than " + maxListSize + " bytes");
                    }
                    fields.add(field);
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            throw malformed("a malformed header block of " + block.length + " bytes");
        }
        return fields;
    }

    private Header next(ByteBuffer in, int first) throws Http2Exception {
        if ((first & 0x80) != 0) {
            return field(number(in, 7));
        }
        if ((first & 0x40) != 0) {
            Header field = literal(in, 6);
            recent.add(field);
            size += size(field);
            evict();
            return field;
        }
        return literal(in, 4);
    }

    private Header literal(ByteBuffer in, int indexBits) throws Http2Exception {
        int index = number(in, indexBits);
        String name = index == 0 ? text(in) : field(index).name();
        return new Header(name, text(in));
    }

    private Header field(int index) {
        int fixed = StaticTable.FIELDS.size();
        return index <= fixed ? StaticTable.FIELDS.get(index - 1) : recent.get(recent.size() - (index - fixed));
    }

    private void resize(int newSize) throws Http2Exception {
        if (newSize > MAX_TABLE_SIZE) {
            throw malformed("a header table of " + newSize + " bytes; at most " + MAX_TABLE_SIZE + " are allowed");
        }
        maxSize = newSize;
        evict();
    }

    private void evict() {
        while (size > maxSize) {
            size -= size(recent.removeFirst());
        }
    }

    private static int size(Header field) {
        return field.name().length() + field.value().length() + OVERHEAD;
    }

    private static String text(ByteBuffer in) throws Http2Exception {
        boolean isCompressed = in.get(in.position()) < 0;
        int length = number(in, 7);
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return isCompressed ? Huffman.decode(bytes) : new String(bytes, ISO_8859_1);
    }

    /** Reads an HPACK integer with a prefix of {@code bits} bits (RFC 7541, section 5.1). */
    private static int number(ByteBuffer in, int bits) throws Http2Exception {
        int mask = (1 << bits) - 1;
        int value = in.get() & mask;
        if (value < mask) {
            return value;
        }
        int next;
        int shift = 0;
        do {
            if (shift > 21) {
                throw malformed("a header with a number of more than 28 bits");
            }
            next = in.get();
            value += (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        return value;
    }

    private static Http2Exception malformed(String message) {
        return new Http2Exception(ErrorCode.COMPRESSION_ERROR, message);
    }
}
