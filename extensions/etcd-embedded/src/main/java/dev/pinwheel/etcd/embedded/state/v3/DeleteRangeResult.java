package dev.pinwheel.etcd.embedded.state.v3;

import java.util.List;

/** The result of a {@link DeleteRange}, with the last revisions of the deleted keys if the client wants them. */
public record DeleteRangeResult(long revision, long deleted, List<KeyValue> previous) implements TxnOperationResult {}
