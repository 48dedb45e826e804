package dev.pinwheel.etcd.embedded.state.v3;

import java.util.List;

/**
 * The result of a {@link Range}.
 *
 * @param more whether the limit truncated the result
 * @param count the number of keys in the range, regardless of the limit and the revision bounds
 */
public record RangeResult(long revision, List<KeyValue> keyValues, boolean more, long count)
        implements TxnOperationResult {}
