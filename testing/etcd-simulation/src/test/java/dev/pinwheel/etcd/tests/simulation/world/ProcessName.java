package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TxnOperation;
import java.util.List;
import java.util.Objects;

/**
 * Replaces the real process name in requests with a fixed one. Recipes store the PID and hostname in etcd, which would
 * make the same seed produce a different trace in another JVM.
 */
final class ProcessName {
    private static final Bytes REAL = Bytes.utf8(
            ProcessHandle.current().pid() + "@" + Objects.requireNonNullElse(System.getenv("HOSTNAME"), "unknown"));
    private static final Bytes SIMULATED = Bytes.utf8("1@simulated");

    private ProcessName() {}

    static StoreRequest<?> replaceIn(StoreRequest<?> operation) {
        return operation instanceof TxnOperation<?> ofKeys ? replace(ofKeys) : operation;
    }

    private static TxnOperation<?> replace(TxnOperation<?> operation) {
        if (operation instanceof Put put && put.value().equals(REAL)) {
            return new Put(put.key(), SIMULATED, put.lease(), put.wantsPrevious(), put.keepsValue(), put.keepsLease());
        }
        if (operation instanceof Transaction txn) {
            return new Transaction(txn.comparisons(), replace(txn.success()), replace(txn.failure()));
        }
        return operation;
    }

    private static List<TxnOperation<?>> replace(List<TxnOperation<?>> branch) {
        return branch.stream().<TxnOperation<?>>map(ProcessName::replace).toList();
    }
}
