package dev.pinwheel.etcd.embedded.wire.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.Map;

/** Decodes HPACK's Huffman-coded strings (RFC 7541, appendix B). */
final class Huffman {
    /**
     * The characters, grouped by code length in bits. This is enough to decode, because the code is canonical: codes of
     * the same length are consecutive, and each length continues where the previous one ended.
     */
    private static final Map<Integer, String> CHARACTERS = Map.ofEntries(
            Map.entry(5, "012aceiost"),
            Map.entry(6, " %-./3456789=A_bdfghlmnpru"),
            Map.entry(7, ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz"),
            Map.entry(8, "&*,;XZ"),
            Map.entry(10, "!\"()?"),
            Map.entry(11, "'+|"),
            Map.entry(12, "#>"),
            Map.entry(13, "\000$@[]~"),
            Map.entry(14, "^}"),
            Map.entry(15, "<`{"),
            Map.entry(19, "\\\303\320"),
            Map.entry(20, "\200\202\203\242\270\302\340\342"),
            Map.entry(21, "\231\241\247\254\260\261\263\321\330\331\343\345\346"),
            Map.entry(
                    22,
                    "\201\204\205\206\210\222\232\234\240\243\244\251\252\255\262\265\271\272\273\275\276\304"
                            + "\306\344\350\351"),
            Map.entry(
                    23,
                    "\001\207\211\212\213\214\215\217\223\225\226\227\230\233\235\236\245\246\250\256\257\264"
                            + "\266\267\274\277\305\347\357"),
            Map.entry(24, "\011\216\220\221\224\237\253\316\327\341\354\355"),
            Map.entry(25, "\307\317\352\353"),
            Map.entry(26, "\300\301\310\311\312\315\322\325\332\333\356\360\362\363\377"),
            Map.entry(27, "\313\314\323\324\326\335\336\337\361\364\365\366\367\370\372\373\374\375\376"),
            Map.entry(
                    28,
                    "\002\003\004\005\006\007\010\013\014\016\017\020\021\022\023\024\025\027\030\031\032\033"
                            + "\034\035\036\037\177\334\371"),
            Map.entry(30, "\012\015\026"));

    private static final int MAX_BITS = 30;

    /** {@link #CHARACTERS} as an array, for speed. */
    private static final String[] BY_LENGTH = new String[MAX_BITS + 1];

    static {
        Arrays.setAll(BY_LENGTH, length -> CHARACTERS.getOrDefault(length, ""));
    }

    private Huffman() {}

    static String decode(byte[] compressed) throws Http2Exception {
        byte[] text = new byte[compressed.length * Byte.SIZE / 5];
        int count = 0;
        int code = 0; // Relative to the first code of this length.
        int length = 0;
        boolean isPadding = true; // Whether all bits since the last character are ones.
        for (byte next : compressed) {
            for (int shift = Byte.SIZE - 1; shift >= 0; shift--) {
                int bit = next >> shift & 1;
                isPadding = (length == 0 || isPadding) && bit == 1;
                code = 2 * code + bit;
                String characters = BY_LENGTH[++length];
                if (code < characters.length()) {
                    text[count++] = (byte) characters.charAt(code);
                    code = 0;
                    length = 0;
                } else if (length == MAX_BITS) {
                    throw malformed(); // The EOS symbol, which must not appear in a string.
                } else {
                    code -= characters.length();
                }
            }
        }
        if (length >= Byte.SIZE || (length > 0 && !isPadding)) {
            throw malformed();
        }
        return new String(text, 0, count, ISO_8859_1);
    }

    private static Http2Exception malformed() {
        return new Http2Exception(ErrorCode.COMPRESSION_ERROR, "a malformed compressed text");
    }
}
