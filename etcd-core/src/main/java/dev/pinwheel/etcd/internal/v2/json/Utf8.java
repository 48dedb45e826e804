package dev.pinwheel.etcd.internal.v2.json;

import dev.pinwheel.etcd.Bytes;
import java.nio.charset.StandardCharsets;

/** Lossless UTF-8 encoding: rejects unpaired surrogates instead of replacing them (E6). */
public final class Utf8 {
    private static final byte[] HEX = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_ESCAPE_LENGTH = "%00".length();

    private Utf8() {}

    /**
     * Percent-encodes {@code text}, except for the characters in {@code kept}: "/" for a path, and none for a query or
     * form.
     *
     * @throws IllegalArgumentException if {@code text} has an unpaired surrogate; the message calls it {@code name}
     */
    public static String percentEncode(String name, String text, String kept) {
        if (needsNoEncoding(text, kept)) {
            return text;
        }
        byte[] bytes = encode(name, text);
        byte[] encoded = new byte[bytes.length * MAX_ESCAPE_LENGTH];
        int length = 0;
        for (byte b : bytes) {
            if (isUnreserved(b) || kept.indexOf(b) >= 0) {
                encoded[length++] = b;
            } else {
                encoded[length++] = '%';
                encoded[length++] = HEX[(b >> 4) & 0xf];
                encoded[length++] = HEX[b & 0xf];
            }
        }
        return new String(encoded, 0, length, StandardCharsets.US_ASCII);
    }

    /**
     * Returns the length of {@code text} in UTF-8 bytes.
     *
     * @throws IllegalArgumentException if {@code text} has an unpaired surrogate; the message calls it {@code name}
     */
    public static int length(String name, String text) {
        return encode(name, text).length;
    }

    private static boolean needsNoEncoding(String text, String kept) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isUnreserved(c) && kept.indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    private static byte[] encode(String name, String text) {
        try {
            return Bytes.utf8(text).toByteArray();
        } catch (IllegalArgumentException unpaired) {
            throw new IllegalArgumentException(name + " has an unpaired surrogate, which cannot be encoded as UTF-8");
        }
    }

    private static boolean isUnreserved(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "-._~".indexOf(c) >= 0;
    }
}
