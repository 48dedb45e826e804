package dev.pinwheel.etcd.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads PEM files that have themselves been Base64-encoded, as in a Kubernetes Secret. They may be concatenated with
 * each other, or with plain PEM.
 *
 * @param name the file name, for error messages
 * @param text text that is outside of all plain PEM blocks
 * @param isEndOfFile whether no plain PEM block follows the text
 */
record EncodedPem(String name, String text, boolean isEndOfFile) {
    private static final String BEGIN = "-----BEGIN";

    /** Padding or a comment ends an encoded file. */
    private static final Pattern SEPARATOR = Pattern.compile("=+|#.*");

    /**
     * What can precede an encoded file: whitespace, a byte order mark, undecodable bytes, and the last dashes of an END
     * line.
     */
    private static final Pattern LEADING = Pattern.compile("^[\\p{javaWhitespace}\\ufeff\\ufffd\\p{Pd}]+");

    private static final Pattern END_OF_BASE64 = Pattern.compile("[^A-Za-z0-9+/\\s]");
    private static final Pattern NOT_BASE64 = Pattern.compile("[^A-Za-z0-9+/]");

    /**
     * Returns the blocks of all encoded files in the text.
     *
     * @param isAppended whether the text follows a block
     * @throws IllegalArgumentException if an encoded file is damaged
     */
    List<PemBlock> blocks(boolean isAppended) {
        List<PemBlock> blocks = new ArrayList<>();
        String[] parts = SEPARATOR.split(text, -1);
        for (int i = 0; i < parts.length; i++) {
            if (parts[i].length() < BEGIN.length()) {
                continue; // Too short to encode a marker or a certificate.
            }
            String digits = digits(parts[i]);
            boolean isEncoded = startsWithEncodedFile(parts[i]);
            if (isEncoded) {
                // Anywhere else, a leftover character may belong to the title of the next certificate.
                if (isEndOfFile && i == parts.length - 1 && digits.length() % 4 == 1) {
                    throw new IllegalArgumentException(name + " is truncated. Copy the whole file again");
                }
                blocks.addAll(PemFile.parse(name, decode(digits)).blocks());
            }
            if ((isAppended || !blocks.isEmpty()) && containsEncodedFile(digits, isEncoded ? 1 : 0)) {
                UnreadableCertificates.warn(
                        name,
                        "it mixes Base64-encoded PEM with other text."
                                + " Decode that part with base64 -d, or start each line of the other text with #");
            }
            if (!isEncoded && decodings(digits, 0).anyMatch(UnreadableCertificates::hasDerStart)) {
                UnreadableCertificates.warn(
                        name, "a certificate lacks valid BEGIN and END lines. Add them, or comment it out with #");
            }
        }
        return blocks;
    }

    private static boolean startsWithEncodedFile(String part) {
        String start = END_OF_BASE64.split(LEADING.matcher(part).replaceFirst(""), 2)[0];
        return PemText.decode(decode(digits(start))).contains(BEGIN);
    }

    private static boolean containsEncodedFile(String digits, int firstOffset) {
        return decodings(digits, firstOffset).anyMatch(decoded -> new String(decoded, ISO_8859_1).contains(BEGIN));
    }

    /** Decodes at each offset from {@code firstOffset}, because a title shifts Base64's groups of four characters. */
    private static Stream<byte[]> decodings(String digits, int firstOffset) {
        return IntStream.range(firstOffset, Math.min(4, digits.length()))
                .mapToObj(offset -> decode(digits.substring(offset)));
    }

    private static String digits(String part) {
        return NOT_BASE64.matcher(part).replaceAll("");
    }

    /** Decodes unpadded Base64, ignoring a last character that does not make a whole byte. */
    private static byte[] decode(String digits) {
        int length = digits.length();
        return Base64.getDecoder().decode(digits.substring(0, length % 4 == 1 ? length - 1 : length));
    }

    /** Omits the text, which may contain a private key (E9). */
    @Override
    public String toString() {
        return "EncodedPem[" + name + "]";
    }
}
