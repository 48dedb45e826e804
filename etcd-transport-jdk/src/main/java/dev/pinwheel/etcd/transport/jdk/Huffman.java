package dev.pinwheel.etcd.transport.jdk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;

/** Decodes HPACK's Huffman-coded strings (RFC 7541, section 5.2). */
final class Huffman {
    private static final int MIN_CODE_LENGTH = 5;
    private static final int MAX_CODE_LENGTH = 30;

    /**
     * The code length for each byte value: A for 5 bits, B for 6, and so on. HPACK uses a canonical Huffman code, so
     * the codes can be derived from their lengths: they are assigned consecutively, ordered by length and then by byte
     * value.
     */
    private static final String LENGTHS = "ISXXXXXXXTZXXZXXXXXXXXZXXXXXXXXXBFFHIBDGFFDGDBBBAAABBBBBBBCDKBHF"
            + "IBCCCCCCCCCCCCCCCCCCCCCCDCDIOIJBKABABABBBACCBBBABCBAABCCCCCKGJIX"
            + "PRPPRRRSRSSSSSTSTTRSTSSSSQRSRSSTRQPRRSSQSRRTQRSSQQRQSRSSPRRRSRRS"
            + "VVPORSRUVVVWWVTUOQVWWVWTQQVVXWWWPTPQRQQSRRUUTTVSVWVVWWWWWXWWWWWV";

    private static final String[] CHARACTERS = new String[MAX_CODE_LENGTH + 1]; // Indexed by code length.
    private static final int[] FIRST_CODES = new int[MAX_CODE_LENGTH + 1];

    static {
        int code = 0;
        for (int length = 0; length <= MAX_CODE_LENGTH; length++) {
            StringBuilder characters = new StringBuilder();
            for (int c = 0; c < LENGTHS.length(); c++) {
                if (LENGTHS.charAt(c) - 'A' + MIN_CODE_LENGTH == length) {
                    characters.append((char) c);
                }
            }
            CHARACTERS[length] = characters.toString();
            FIRST_CODES[length] = code;
            code = (code + characters.length()) << 1;
        }
    }

    private Huffman() {}

    static String decode(ByteBuffer compressed, int bytes) throws Http2Exception {
        byte[] text = new byte[bytes * Byte.SIZE / MIN_CODE_LENGTH];
        int count = 0;
        int code = 0;
        int length = 0;
        for (int i = 0; i < bytes; i++) {
            int next = compressed.get();
            for (int shift = Byte.SIZE - 1; shift >= 0; shift--) {
                code = code << 1 | (next >> shift & 1);
                length++;
                int index = code - FIRST_CODES[length];
                if (index < CHARACTERS[length].length()) {
                    text[count++] = (byte) CHARACTERS[length].charAt(index);
                    code = 0;
                    length = 0;
                } else if (length == MAX_CODE_LENGTH) {
                    throw new Http2Exception("Huffman-encoded header contains the EOS symbol");
                }
            }
        }
        if (length >= Byte.SIZE || code != (1 << length) - 1) {
            throw new Http2Exception("Huffman-encoded header is truncated or has invalid padding");
        }
        return new String(text, 0, count, ISO_8859_1);
    }
}
