package dev.pinwheel.etcd.embedded.state.v2;

import java.util.EnumMap;
import java.util.Map;

/** Counts successful and failed operations. */
final class Statistics {
    private final Map<Counter, Long> counts = new EnumMap<>(Counter.class);

    Statistics() {
        for (Counter counter : Counter.values()) {
            counts.put(counter, 0L);
        }
    }

    Statistics copy() {
        Statistics copy = new Statistics();
        copy.counts.putAll(counts);
        return copy;
    }

    void count(Counter counter) {
        counts.merge(counter, 1L, Long::sum);
    }

    void countSuccess(Operation operation) {
        count(operation.counters().success());
    }

    void countRefusal(Operation operation, KeysErrorCode code) {
        OperationCounters counters = operation.counters();
        count(counters.countedAsSuccess().contains(code) ? counters.success() : counters.failure());
        // If an ancestor of the new node is a file, etcd also counts a failed "set".
        if (counters.success() == Counter.CREATE_SUCCESS && code == KeysErrorCode.NOT_A_DIRECTORY) {
            count(Counter.SETS_FAIL);
        }
    }

    Map<Counter, Long> counts(int watchers) {
        Map<Counter, Long> all = new EnumMap<>(counts);
        all.put(Counter.WATCHERS, (long) watchers);
        return all;
    }
}
