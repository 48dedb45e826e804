package dev.pinwheel.etcd.embedded.state.v3;

import java.util.List;

/**
 * The keys of a range.
 *
 * @param more whether the limit cut off some keys
 * @param count how many keys are in the range, whatever the limit and the bounds
 */
public record RangeResult(long revision, List<KeyValue> keyValues, boolean more, long count)
        implements TxnOperationResult {}
