package dev.pinwheel.etcd.benchmarks.client;

/**
 * One call of the v2 keys API.
 *
 * @param key the node, or the directory of an in-order creation
 * @param value what the call writes; empty for reads
 * @param after for {@link Kind#WAIT}, the index of the last known event; 0 for other calls
 */
public record Call(Kind kind, String key, String value, long after) {

    /** What a call does. */
    public enum Kind {
        /** Reads one node. */
        GET,
        /** Reads one node through consensus. */
        QUORUM_GET,
        /** Reads a directory and everything below it. */
        DIR,
        /** Writes a value. */
        SET,
        /** Creates an entry in order. */
        POST,
        /** Waits for the next event of a node. Only the bare stacks support it; Pinwheel has watches. */
        WAIT
    }

    /** Makes a read. */
    public Call(Kind kind, String key) {
        this(kind, key, "", 0);
    }

    /** Makes a write. */
    public Call(Kind kind, String key, String value) {
        this(kind, key, value, 0);
    }
}
