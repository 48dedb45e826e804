package dev.pinwheel.etcd.embedded.state;

import java.nio.charset.StandardCharsets;

/**
 * A byte string, such as an etcd value. It does not have to be valid UTF-8.
 *
 * <p>The bytes are stored in a Latin-1 {@code String}, which sorts in byte order and uses only one byte per character.
 *
 * @param octets one character from U+0000 to U+00FF per byte
 */
public record Bytes(String octets) implements Comparable<Bytes> {

    public static final Bytes EMPTY = new Bytes("");

    /** Encodes a string as UTF-8. */
    public static Bytes utf8(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Bytes of(byte[] bytes) {
        return new Bytes(new String(bytes, StandardCharsets.ISO_8859_1));
    }

    public boolean isEmpty() {
        return octets.isEmpty();
    }

    public int length() {
        return octets.length();
    }

    /** Returns the first {@code length} bytes. */
    public Bytes prefix(int length) {
        return length == length() ? this : new Bytes(octets.substring(0, length));
    }

    public byte[] toByteArray() {
        return octets.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Compares the bytes as unsigned numbers. */
    @Override
    public int compareTo(Bytes other) {
        return octets.compareTo(other.octets);
    }

    /** Decodes UTF-8, with U+FFFD for invalid bytes. */
    @Override
    public String toString() {
        return new String(toByteArray(), StandardCharsets.UTF_8);
    }
}
