package dev.pinwheel.etcd.embedded.cluster;

import dev.pinwheel.etcd.embedded.state.v2.Operation;
import dev.pinwheel.etcd.embedded.state.v2.OperationResult;
import dev.pinwheel.etcd.embedded.state.v3.StoreRequest;
import java.time.Instant;
import java.util.function.Consumer;

/** An entry of the log, which all members apply in the same order. */
sealed interface Command {

    /** A request to the v3 store. Each member that applies it successfully calls {@code onApplied}. */
    record ExecuteV3(StoreRequest<?> request, Consumer<Applied<?>> onApplied) implements Command {
        ExecuteV3(StoreRequest<?> request) {
            this(request, _ -> {});
        }
    }

    /**
     * A client's operation on the v2 store, with the time of the request. Each member that applies it calls
     * {@code onApplied}.
     */
    record Execute(Operation operation, Instant now, Consumer<OperationResult> onApplied) implements Command {}

    /** Removes the v2 nodes that have expired according to the leader's clock. Does not consume a Raft index. */
    record Expire(Instant now) implements Command {}

    /**
     * Consumes {@code count} indexes for changes that are not key operations: member starts, and changes to users,
     * roles and members.
     */
    record InternalChanges(int count) implements Command {}

    /** A new leader's first entry. Consumes a Raft index, but no store index. */
    record NewLeader() implements Command {}
}
