package dev.pinwheel.etcd.tck.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Generates each byte of a body from a seed and its position, to expose lost, repeated or misrouted bytes. */
record Content(int seed) {
    private static final int GOLDEN_RATIO = 0x9e37_79b1; // Spreads neighbouring numbers over all high bits.

    static Content ofRequest(int exchange) {
        return new Content(2 * exchange);
    }

    static Content ofResponse(int exchange) {
        return new Content(2 * exchange + 1);
    }

    byte[] bytes(int start, int length) {
        byte[] bytes = new byte[length];
        int first = (seed << 24) + start;
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (((first + i) * GOLDEN_RATIO) >>> 24);
        }
        return bytes;
    }

    /** Whether a text, with one character for each byte, is the start of a body of this length. */
    boolean startsWith(String text, int length) {
        return text.length() <= length && text.equals(new String(bytes(0, text.length()), ISO_8859_1));
    }
}
