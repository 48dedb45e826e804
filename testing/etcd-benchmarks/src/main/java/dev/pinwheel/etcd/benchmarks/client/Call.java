package dev.pinwheel.etcd.benchmarks.client;

/**
 * A call to the v2 keys API.
 *
 * @param key the key to access, or the parent directory for {@link Kind#POST}
 * @param value the value to write, or an empty string for reads
 */
public record Call(Kind kind, String key, String value) {

    /** The type of request. */
    public enum Kind {
        /** Reads one node. */
        GET,
        /** Performs a quorum read of one node. */
        QUORUM_GET,
        /** Reads a directory recursively. */
        DIR,
        /** Writes a value. */
        SET,
        /** Creates an in-order key. */
        POST
    }

    /** Creates a read call. */
    public Call(Kind kind, String key) {
        this(kind, key, "");
    }
}
