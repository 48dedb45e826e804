package dev.pinwheel.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spi.ServerText;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.HexFormat;

/** An immutable sequence of bytes, for binary keys and values. Sorts by unsigned bytes, as etcd sorts keys. */
public final class Bytes implements Comparable<Bytes> {
    private static final Bytes EMPTY = new Bytes(new byte[0]);

    /** The character that the decoder substitutes for malformed UTF-8. */
    private static final char REPLACEMENT = '\uFFFD';

    private static final int SHOWN_BYTES = 16;

    private final byte[] bytes;

    private Bytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns a copy of the array. */
    public static Bytes of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }

    /**
     * Returns a copy of a part of the array.
     *
     * @param from the index of the first byte
     * @param to the index after the last byte
     * @throws IndexOutOfBoundsException if the range is out of bounds
     */
    public static Bytes of(byte[] bytes, int from, int to) {
        if (from < 0 || to < from || to > bytes.length) {
            throw new IndexOutOfBoundsException(
                    "range [" + from + ", " + to + ") is out of bounds for length " + bytes.length);
        }
        if (from == to) {
            return EMPTY;
        }
        byte[] part = new byte[to - from]; // Arrays.copyOfRange would check the range again.
        System.arraycopy(bytes, from, part, 0, part.length);
        return new Bytes(part);
    }

    /**
     * Encodes the string as UTF-8.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot represent
     */
    public static Bytes utf8(String text) {
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            if (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("text has an unpaired surrogate at index " + i
                        + ", which UTF-8 cannot encode. Fix the string, or pass bytes instead");
            }
            i += Character.charCount(character);
        }
        return new Bytes(text.getBytes(UTF_8));
    }

    /** Returns the number of bytes. */
    public int length() {
        return bytes.length;
    }

    /** Returns whether there are no bytes. */
    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** Returns a copy of the bytes. */
    public byte[] toByteArray() {
        return bytes.clone();
    }

    /**
     * Copies all bytes into an array.
     *
     * @param offset where the first byte goes
     * @throws IndexOutOfBoundsException if the array is too short
     */
    public void copyTo(byte[] target, int offset) {
        System.arraycopy(bytes, 0, target, offset, bytes.length);
    }

    /**
     * Decodes the bytes as UTF-8.
     *
     * @throws IllegalStateException if they are not valid UTF-8
     */
    public String utf8() {
        String text = new String(bytes, UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0 && !isUtf8()) {
            throw new IllegalStateException("not valid UTF-8: " + this + ". Read it as bytes instead");
        }
        return text;
    }

    private boolean isUtf8() {
        try {
            UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }

    /** Compares the bytes as unsigned numbers, from left to right. */
    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /**
     * Returns a one-line description: the text in quotation marks, shortened to 200 characters, or the first bytes in
     * hexadecimal.
     */
    @Override
    public String toString() {
        String text = new String(bytes, UTF_8);
        return text.chars().noneMatch(Bytes::isBinary)
                ? '"' + ServerText.printable(text) + '"'
                : bytes.length + " bytes 0x"
                        + HexFormat.of().formatHex(bytes, 0, Math.min(SHOWN_BYTES, bytes.length))
                        + (bytes.length > SHOWN_BYTES ? "…" : "");
    }

    private static boolean isBinary(int character) {
        return character == REPLACEMENT || (character < ' ' && "\n\r\t".indexOf(character) < 0);
    }
}
