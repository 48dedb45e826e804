package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.state.v2.Bytes;

/** Writes JSON with the same bytes as etcd: without spaces, and with Go's escapes. */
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
        String octets = value.octets();
        for (int i = 0; i < octets.length(); ) {
            int length = Utf8.lengthAt(octets, i);
            if (length == 0) {
                json.append("\\ufffd");
                i++;
            } else {
                codePoint(Utf8.codePointAt(octets, i, length));
                i += length;
            }
        }
        json.append('"');
        return this;
    }

    @Override
    public String toString() {
        return json.toString();
    }

    /** Separates what follows from the value before it, if there is one in the same brackets. */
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
        json.append("\\u").append("0".repeat(4 - digits.length())).append(digits);
    }
}
