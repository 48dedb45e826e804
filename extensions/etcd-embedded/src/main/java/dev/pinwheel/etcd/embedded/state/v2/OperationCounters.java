package dev.pinwheel.etcd.embedded.state.v2;

import java.util.List;

/** The statistics counters that an operation increments. etcd counts some errors as successes. */
record OperationCounters(Counter success, Counter failure, List<KeysErrorCode> countedAsSuccess) {

    OperationCounters(Counter success, Counter failure, KeysErrorCode... countedAsSuccess) {
        this(success, failure, List.of(countedAsSuccess));
    }
}
