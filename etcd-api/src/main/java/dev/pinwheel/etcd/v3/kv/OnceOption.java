package dev.pinwheel.etcd.v3.kv;

/** How {@link Kv#exactlyOnce} writes. */
public enum OnceOption {
    /**
     * Sends puts together that wait at the same time. With many writers, this takes far less time than a transaction
     * for each put. By default, each put has its own.
     *
     * <p>Each put still succeeds or fails by itself. Those that were sent together have the same revision. Puts of one
     * key are applied in the order in which they were made, one after the other. That includes puts with a time to
     * live, and those that return the previous entry, which get a transaction of their own. Other writes are sent by
     * themselves, and do not wait for puts.
     *
     * @deprecated use {@code exactlyOnce().joined()}, which batches puts in the same way, and also batches gets
     */
    @Deprecated
    JOIN_PUTS
}
