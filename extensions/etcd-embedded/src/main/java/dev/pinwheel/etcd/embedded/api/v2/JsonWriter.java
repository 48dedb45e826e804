package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Writes JSON that matches etcd's byte for byte: no whitespace, and Go's escaping. */
final class JsonWriter {
    private final StringBuilder json = new StringBuilder();

    JsonWriter open(char bracket) {
        comma();
        json.append(bracket);
        return this;
    }

    JsonWriter close(char bracket) {
        json.append(bracket);
        return this;
    }

    JsonWriter name(String name) {
        comma();
        json.append('"').append(name).append("\":");
        return this;
    }

    /** Writes a number after a name. */
    JsonWriter number(long value) {
        json.append(value);
        return this;
    }

    /** Writes a literal such as {@code true} or {@code null} after a name. */
    JsonWriter literal(String word) {
        json.append(word);
        return this;
    }

    JsonWriter text(String value) {
        return text(Bytes.utf8(value));
    }

    JsonWriter text(Bytes value) {
        comma();
        json.append('"');
        ByteBuffer in = ByteBuffer.wrap(value.toByteArray());
        CharBuffer valid = CharBuffer.allocate(in.remaining());
        CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
        while (in.hasRemaining()) {
            boolean isInvalid = utf8.decode(in, valid.clear(), true).isError();
            valid.flip().codePoints().forEach(this::codePoint);
            if (isInvalid) {
                // Skip one invalid byte. etcd replaces each byte with U+FFFD, whereas the JDK would replace the whole
                // sequence.
                in.get();
                escape(0xfffd);
            }
        }
        json.append('"');
        return this;
    }

    @Override
    public String toString() {
        return json.toString();
    }

    /** Writes a comma if the next element follows another one in the same object or array. */
    private void comma() {
        if (!json.isEmpty() && "{[:".indexOf(json.charAt(json.length() - 1)) < 0) {
            json.append(',');
        }
    }

    private void codePoint(int codePoint) {
        switch (codePoint) {
            case '"' -> json.append("\\\"");
            case '\\' -> json.append("\\\\");
            case '\n' -> json.append("\\n");
            case '\r' -> json.append("\\r");
            case '\t' -> json.append("\\t");
            case '<', '>', '&', 0x2028, 0x2029 -> escape(codePoint);
            default -> {
                if (codePoint < ' ') {
                    escape(codePoint);
                } else {
                    json.appendCodePoint(codePoint);
                }
            }
        }
    }

    private void escape(int codePoint) {
        String digits = Integer.toHexString(codePoint);
        json.append("\\u").repeat('0', 4 - digits.length()).append(digits);
    }
}
