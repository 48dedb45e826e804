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
            this(request, applied -> {});
        }
    }

    /**
     * A client's operation on the v2 store, with the time of the request. Each member that applies it calls
     * {@code onApplied}.
     */
    record Execute(Operation operation, Instant now, Consumer<OperationResult> onApplied) implements Command {}

    /** Removes the nodes that have expired by the clock of the leader. Takes no index of the raft log. */
    record Expire(Instant now) implements Command {}

    /** Changes without an operation of the store: started members, and changes of users, roles and members. */
    record InternalChanges(int count) implements Command {}

    /** The first entry of a new leader. Takes an index of the raft log, but none of the store. */
    record NewLeader() implements Command {}
}
