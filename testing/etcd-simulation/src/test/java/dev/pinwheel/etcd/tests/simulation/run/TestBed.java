package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.tests.simulation.history.ClientSettings;
import dev.pinwheel.etcd.tests.simulation.history.StoreHistory;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The environment in which a script runs, either simulated or a real cluster. This interface hides the difference from
 * workloads and rules.
 *
 * <p>Every test bed runs only one thread at a time, and switches threads only when one waits.
 */
public interface TestBed {

    /** Returns the time since the start. */
    Duration now();

    /** Returns a revision that the store has reached and that is at least as high as any that a client has seen. */
    long revision();

    /** Builds the named application's client. */
    EtcdClient client(String name, Consumer<EtcdClient.Builder> settings);

    /** Returns the options for the named client. */
    default ClientSettings settingsOf(String client) {
        return ClientSettings.FROM_TEST_BED;
    }

    void close(String client);

    /** Starts an application thread for the named client. */
    void spawn(String client, Runnable work);

    /** Pauses an application's threads while its clock keeps running. */
    void pause(String client, Duration time);

    /** Schedules a task, which must not block. */
    void after(Duration delay, Runnable task);

    /**
     * Waits for a future to complete, normally or exceptionally. Returns false on timeout or interrupt, and preserves
     * the interrupt flag.
     */
    boolean await(CompletableFuture<?> future, Duration limit);

    default void sleep(Duration time) {
        await(new CompletableFuture<>(), time);
    }

    /** Adds a line to the trace. */
    void note(String line);

    /** Sets the function that picks a fault for each request, given the client's name. It isn't called for probes. */
    void requestFaults(Function<String, RequestFault> ofClient);

    /** Injects a cluster fault, a network fault or an external write. */
    void cause(Fault fault, Fault.FaultContext at);

    /** Heals the faults, and waits until all delayed requests have arrived and the cluster is healthy. */
    void settle();

    /**
     * Returns when the client sent its pending login, or empty if there is none or the test bed doesn't track logins.
     */
    default Optional<Duration> openLoginOf(String client) {
        return Optional.empty();
    }

    /** Returns the exchanges, threads and timers that the clients still have. */
    List<String> remainingResources();

    /** Returns the uncaught exceptions from all threads. */
    List<Throwable> uncaught();

    /** Returns the store's history. Called once, at the end of the run. */
    StoreHistory storeHistory();

    /**
     * A snapshot of the cluster's health.
     *
     * @param faultyMembers the members that are stopped, frozen, partitioned, learners, lagging or permanently lost
     */
    record Condition(boolean hasLeader, Set<Integer> faultyMembers) {}

    /** Registers a listener for possible changes in the cluster's health. Test beds don't have to support this. */
    default void onCondition(Consumer<Condition> listener) {}

    /** Returns how many members a client can choose from for a request. Behind a load balancer, this is 1. */
    default int targets() {
        return 1;
    }

    /** Returns whether the cluster has several members, each with its own endpoint. */
    default boolean hasSeveralEndpoints() {
        return false;
    }

    /** Returns whether the cluster may have suffered faults that weren't in the script. */
    default boolean hadOtherDisruption() {
        return false;
    }

    /** Returns how long a busy machine may have stalled a thread. */
    default Duration slack() {
        return Duration.ZERO;
    }
}
