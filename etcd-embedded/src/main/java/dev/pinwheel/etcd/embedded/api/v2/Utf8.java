package dev.pinwheel.etcd.embedded.api.v2;

/**
 * Decodes UTF-8 from strings of one character per byte.
 *
 * <p>The JDK replaces an invalid sequence as a whole, but etcd replaces each of its bytes.
 */
final class Utf8 {

    private Utf8() {}

    /** Returns the length of the character at {@code index} in bytes; 0 if it is not valid UTF-8. */
    static int lengthAt(String octets, int index) {
        char first = octets.charAt(index);
        int length = lengthBy(first);
        if (index + length > octets.length()) {
            return 0;
        }
        for (int i = 1; i < length; i++) {
            if ((octets.charAt(index + i) & 0xC0) != 0x80) {
                return 0;
            }
        }
        return length > 2 && !isSecondByteInRange(first, octets.charAt(index + 1)) ? 0 : length;
    }

    /** Returns the character at {@code index}. */
    static int codePointAt(String octets, int index, int length) {
        char first = octets.charAt(index);
        int codePoint = length == 1 ? first : first & (0x7F >> length);
        for (int i = 1; i < length; i++) {
            codePoint = (codePoint << 6) | (octets.charAt(index + i) & 0x3F);
        }
        return codePoint;
    }

    private static int lengthBy(char first) {
        if (first < 0x80) {
            return 1;
        }
        if (first < 0xC2 || first > 0xF4) {
            return 0;
        }
        if (first < 0xE0) {
            return 2;
        }
        return first < 0xF0 ? 3 : 4;
    }

    // Excludes overlong forms, surrogates, and code points beyond U+10FFFF.
    private static boolean isSecondByteInRange(char first, char second) {
        return switch (first) {
            case 0xE0 -> second >= 0xA0;
            case 0xED -> second < 0xA0;
            case 0xF0 -> second >= 0x90;
            case 0xF4 -> second < 0x90;
            default -> true;
        };
    }
}
