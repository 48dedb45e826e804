package dev.pinwheel.etcd.embedded.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Encodes certificates in DER (X.690). */
final class Der {
    private static final int CONSTRUCTED = 0x20;
    private static final int CONTEXT = 0x80;
    private static final DateTimeFormatter UTC_TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private Der() {}

    static byte[] sequence(byte[]... elements) {
        return element(0x30, joined(elements));
    }

    static byte[] set(byte[]... elements) {
        return element(0x31, joined(elements));
    }

    static byte[] trueValue() {
        return element(0x01, (byte) 0xff);
    }

    static byte[] integer(BigInteger value) {
        return element(0x02, value.toByteArray());
    }

    static byte[] bits(byte[] bytes) {
        return element(0x03, joined(new byte[] {0}, bytes));
    }

    /** Encodes the {@code count} most significant bits of a byte as a BIT STRING. */
    static byte[] flags(int flags, int count) {
        return element(0x03, (byte) (8 - count), (byte) flags);
    }

    static byte[] octets(byte[] bytes) {
        return element(0x04, bytes);
    }

    static byte[] text(String text) {
        return element(0x0c, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes a time between 1950 and 2049. */
    static byte[] time(Instant moment) {
        return element(0x17, UTC_TIME.format(moment).getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes an object identifier such as {@code 2.5.4.3}. */
    static byte[] identifier(String dotted) {
        String[] numbers = dotted.split("\\.", -1);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.write(40 * Integer.parseInt(numbers[0]) + Integer.parseInt(numbers[1]));
        for (int i = 2; i < numbers.length; i++) {
            content.writeBytes(inGroupsOfSevenBits(Integer.parseInt(numbers[i])));
        }
        return element(0x06, content.toByteArray());
    }

    /** Encodes an IMPLICIT tag, which replaces the element's own tag. */
    static byte[] implicit(int number, byte[] content) {
        return element(CONTEXT | number, content);
    }

    /** Encodes an EXPLICIT tag, which wraps the element. */
    static byte[] explicit(int number, byte[] element) {
        return element(CONTEXT | CONSTRUCTED | number, element);
    }

    // Encodes a number in base 128, most significant group first. The high bit is set on every byte but the last.
    private static byte[] inGroupsOfSevenBits(int number) {
        int count = 1;
        while (number >>> (7 * count) != 0) {
            count++;
        }
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            int more = i < count - 1 ? 0x80 : 0;
            bytes[i] = (byte) (more | ((number >>> (7 * (count - 1 - i))) & 0x7f));
        }
        return bytes;
    }

    private static byte[] element(int tag, byte... content) {
        return joined(new byte[] {(byte) tag}, length(content.length), content);
    }

    private static byte[] length(int length) {
        if (length < 0x80) {
            return new byte[] {(byte) length};
        }
        byte[] digits = BigInteger.valueOf(length).toByteArray();
        int zeros = digits[0] == 0 ? 1 : 0;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(0x80 | (digits.length - zeros));
        bytes.write(digits, zeros, digits.length - zeros);
        return bytes.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
