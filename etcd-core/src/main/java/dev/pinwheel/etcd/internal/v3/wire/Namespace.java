package dev.pinwheel.etcd.internal.v3.wire;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.Arrays;
import java.util.Optional;

/**
 * Adds a prefix to the keys in requests, and strips it from the keys in responses (K6).
 *
 * @param end the etcd {@code range_end} that covers all keys with the prefix
 */
public record Namespace(Bytes prefix, Bytes end) {
    /** Leaves keys as they are. */
    public static final Namespace NONE = new Namespace(Bytes.utf8(""), Bytes.utf8("\0"));

    /** Returns the namespace of this prefix, which can be empty. */
    public static Namespace of(String prefix) {
        return prefix.isEmpty()
                ? NONE
                : new Namespace(Bytes.utf8(prefix), KeyRange.prefix(prefix).end());
    }

    /** Writes a key. */
    ProtoWriter key(ProtoWriter writer, int field, Bytes key) {
        return writer.bytes(field, prefix, key);
    }

    /** Writes a range. Omits the range end for a single key, as etcd expects. */
    ProtoWriter range(ProtoWriter writer, int startField, int endField, KeyRange range) {
        writer.bytes(startField, prefix, range.start());
        if (range.isSingleKey()) {
            return writer;
        }
        return range.end().isEmpty() ? writer.bytes(endField, end) : writer.bytes(endField, prefix, range.end());
    }

    /** Reads a key. */
    Bytes key(ProtoReader reader) throws MalformedMessageException {
        return reader.bytesAfter(prefix);
    }

    /** Adds the prefix to a key. */
    public Bytes outside(Bytes key) {
        if (prefix.isEmpty()) {
            return key;
        }
        byte[] whole = Arrays.copyOf(prefix.toByteArray(), prefix.length() + key.length());
        key.copyTo(whole, prefix.length());
        return Bytes.of(whole);
    }

    /** Removes the prefix from a key. Empty if the key is outside the namespace. */
    public Optional<Bytes> inside(Bytes key) {
        byte[] bytes = key.toByteArray();
        int start = prefix.length();
        return bytes.length >= start && prefix.equals(Bytes.of(bytes, 0, start))
                ? Optional.of(Bytes.of(bytes, start, bytes.length))
                : Optional.empty();
    }

    /** Returns the prefix, formatted for error messages. */
    @Override
    public String toString() {
        return prefix.toString();
    }
}
