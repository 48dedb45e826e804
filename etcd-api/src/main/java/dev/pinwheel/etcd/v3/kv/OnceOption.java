package dev.pinwheel.etcd.v3.kv;

/** Options for {@link Kv#exactlyOnce}. */
public enum OnceOption {
    /**
     * Batches concurrent puts, which is much faster with many writers. By default, each put has its own transaction.
     *
     * <p>Each put still succeeds or fails individually. Puts in the same batch share a revision. Puts to the same key
     * are applied one at a time, in call order. This includes puts with a TTL, and puts that return the previous entry,
     * which get their own transaction. Other writes are sent individually, and do not wait for puts.
     *
     * @deprecated use {@code exactlyOnce().joined()}, which batches puts in the same way, and also batches gets
     */
    @Deprecated
    JOIN_PUTS
}
