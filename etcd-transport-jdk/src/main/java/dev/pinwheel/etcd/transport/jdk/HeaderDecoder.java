package dev.pinwheel.etcd.transport.jdk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.transport.jdk.HeaderTable.Entry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes the header blocks of one connection, in the order in which they arrive (RFC 7541). Not thread-safe. Do not
 * use it after an exception.
 */
final class HeaderDecoder {
    /** The maximum header list size in bytes, counting each field's name and value plus 32 bytes of overhead. */
    static final int MAX_LIST = 256 * 1024;

    private static final int MAX_NUMBER_SHIFT = 21;

    /**
     * A decoded header block.
     *
     * @param status the response status, or 0 for trailers
     */
    record Block(int status, Headers headers) {}

    private final HeaderTable table = new HeaderTable();
    private final HeaderBlockCache repeated = new HeaderBlockCache();

    /** Decodes the buffer's remaining bytes as one header block. */
    Block decode(ByteBuffer in) throws Http2Exception {
        long key = HeaderBlockCache.key(in);
        Block known = repeated.get(key);
        if (known != null) {
            in.position(in.limit());
            return known;
        }
        try {
            Block block = parse(in);
            repeated.put(key, block);
            return block;
        } catch (BufferUnderflowException cut) {
            throw new Http2Exception("truncated header block");
        } catch (IllegalArgumentException malformed) {
            throw new Http2Exception(
                    "malformed header: " + ServerText.printable(String.valueOf(malformed.getMessage())));
        }
    }

    private Block parse(ByteBuffer in) throws Http2Exception {
        int status = 0;
        int left = MAX_LIST;
        List<Headers.Field> fields = new ArrayList<>();
        while (in.hasRemaining()) {
            int first = in.get();
            if ((first & 0xe0) == 0x20) {
                table.resize(number(first, 5, in));
                repeated.clear();
                continue;
            }
            Entry entry = next(first, in);
            left -= entry.size();
            if (left < 0) {
                throw new Http2Exception("response headers exceed " + MAX_LIST + " bytes");
            }
            if (!entry.name().startsWith(":")) {
                fields.add(new Headers.Field(entry.name(), entry.value()));
            } else if (entry.name().equals(":status") && status == 0 && fields.isEmpty()) {
                status = status(entry.value());
            } else {
                throw new Http2Exception("unexpected pseudo-header in the response");
            }
        }
        return new Block(status, new Headers(fields));
    }

    private static int status(String text) throws Http2Exception {
        if (text.length() != 3 || !text.chars().allMatch(c -> c >= '0' && c <= '9') || text.charAt(0) == '0') {
            throw new Http2Exception("response status is not a three-digit number");
        }
        return Integer.parseInt(text);
    }

    private Entry next(int first, ByteBuffer in) throws Http2Exception {
        if ((first & 0x80) != 0) {
            return table.get(number(first, 7, in));
        }
        boolean isAdded = (first & 0x40) != 0;
        int name = number(first, isAdded ? 6 : 4, in);
        Entry entry = new Entry(name == 0 ? text(in) : table.get(name).name(), text(in));
        if (isAdded) {
            table.add(entry);
            repeated.clear(); // The indexes have changed.
        }
        return entry;
    }

    private static String text(ByteBuffer in) throws Http2Exception {
        int first = in.get();
        int length = number(first, 7, in);
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        if ((first & 0x80) != 0) {
            return Huffman.decode(in, length);
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, ISO_8859_1);
    }

    /** Reads an HPACK integer with a prefix of {@code bits} bits (RFC 7541, section 5.1). */
    private static int number(int first, int bits, ByteBuffer in) throws Http2Exception {
        int maxPrefix = (1 << bits) - 1;
        int value = first & maxPrefix;
        if (value < maxPrefix) {
            return value;
        }
        int next;
        int shift = 0;
        do {
            if (shift > MAX_NUMBER_SHIFT) {
                throw new Http2Exception("HPACK integer exceeds 28 bits");
            }
            next = in.get();
            value += (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        return value;
    }
}
