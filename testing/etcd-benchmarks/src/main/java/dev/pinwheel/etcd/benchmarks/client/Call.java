package dev.pinwheel.etcd.benchmarks.client;

/**
 * A call to the v2 keys API.
 *
 * @param key the key to access, or the parent directory for {@link Kind#POST}
 * @param value the value to write, or an empty string for reads
 * @param after the index of the last known event for {@link Kind#WAIT}, or 0 for other calls
 */
public record Call(Kind kind, String key, String value, long after) {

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
        POST,
        /**
         * Long-polls for a node's next event. Only {@link RawClient} supports this, because Pinwheel uses its watch API
         * instead.
         */
        WAIT
    }

    /** Creates a read call. */
    public Call(Kind kind, String key) {
        this(kind, key, "", 0);
    }

    /** Creates a write call. */
    public Call(Kind kind, String key, String value) {
        this(kind, key, value, 0);
    }
}
