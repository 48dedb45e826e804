package dev.pinwheel.etcd.tests.simulation.world;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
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
        return switch (operation) {
            case Put put
            when put.value().equals(REAL) ->
                new Put(put.key(), SIMULATED, put.lease(), put.wantsPrevious(), put.keepsValue(), put.keepsLease());
            case Transaction txn -> new Transaction(txn.comparisons(), replace(txn.success()), replace(txn.failure()));
            case Put _, Range _, DeleteRange _ -> operation;
        };
    }

    private static List<TxnOperation<?>> replace(List<TxnOperation<?>> branch) {
        return branch.stream().<TxnOperation<?>>map(ProcessName::replace).toList();
    }
}
