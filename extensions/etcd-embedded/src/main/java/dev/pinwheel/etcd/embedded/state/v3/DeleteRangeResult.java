package dev.pinwheel.etcd.embedded.state.v3;

import java.util.List;

/** The result of a {@link DeleteRange}, including the deleted key-value pairs if the client requested them. */
public record DeleteRangeResult(long revision, long deleted, List<KeyValue> previous) implements TxnOperationResult {}
