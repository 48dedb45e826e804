package dev.pinwheel.etcd.embedded.wire.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import java.io.ByteArrayOutputStream;
import java.util.List;

/** A stateless HPACK encoder that never uses the dynamic table. */
public final class HpackEncoder {
    private static final int INDEXED = 0x80;

    private HpackEncoder() {}

    /** Returns a header block. Names must be in lower case. */
    public static byte[] encode(List<Header> fields) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (Header field : fields) {
            int index = StaticTable.indexOf(field);
            if (index > 0) {
                writeNumber(INDEXED, 7, index, block);
            } else {
                int name = StaticTable.indexOf(field.name());
                writeNumber(0, 4, name, block); // A literal field without indexing.
                if (name == 0) {
                    writeText(field.name(), block);
                }
                writeText(field.value(), block);
            }
        }
        return block.toByteArray();
    }

    private static void writeText(String text, ByteArrayOutputStream block) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        writeNumber(0, 7, bytes.length, block);
        block.writeBytes(bytes);
    }

    /** Writes an HPACK integer with a prefix of {@code bits} bits (RFC 7541, section 5.1). */
    private static void writeNumber(int firstBits, int bits, int number, ByteArrayOutputStream block) {
        int largest = (1 << bits) - 1;
        if (number < largest) {
            block.write(firstBits | number);
            return;
        }
        block.write(firstBits | largest);
        int rest = number - largest;
        for (; rest > 0x7f; rest >>>= 7) {
            block.write((rest & 0x7f) | 0x80);
        }
        block.write(rest);
    }
}
