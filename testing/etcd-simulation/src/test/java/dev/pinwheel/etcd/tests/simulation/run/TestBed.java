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
 * Where a script runs: in the simulated world, or on a real cluster. Usages and rules know nothing else of either.
 *
 * <p>On each stage only one thread of a run works at a time, and threads switch only where they wait.
 */
public interface TestBed {

    /** Returns the time since the start. */
    Duration now();

    /** Returns a revision that the store has reached. No client has been told of a later one. */
    long revision();

    /** Builds the client of the application with this name. */
    EtcdClient client(String name, Consumer<EtcdClient.Builder> settings);

    /** Returns how an application builds its client. */
    default ClientSettings settingsOf(String client) {
        return ClientSettings.FROM_TEST_BED;
    }

    /** Closes the client of an application. */
    void close(String client);

    /** Starts a thread of an application. */
    void spawn(String client, Runnable work);

    /** Stops the threads of an application, while its clock goes on. */
    void pause(String client, Duration time);

    /** Runs a task later. It must not block. */
    void after(Duration delay, Runnable task);

    /** Waits until a future has ended in any way. Returns false at the limit, or at an interrupt, which stays set. */
    boolean await(CompletableFuture<?> future, Duration limit);

    default void sleep(Duration time) {
        await(new CompletableFuture<>(), time);
    }

    /** Adds a line to the trace. */
    void note(String line);

    /** Sets what decides the mishap of the request that a client is sending. It is not asked about probes. */
    void requestFaults(Function<String, RequestFault> ofClient);

    /** Causes a fault of the cluster or the network, or a write of another program. */
    void cause(Fault fault, Fault.FaultContext at);

    /** Ends all faults, and waits until all late requests have arrived and the cluster works. */
    void settle();

    /** Returns when a client sent the login for which it waits, if any. A stage need not know that. */
    default Optional<Duration> openLoginOf(String client) {
        return Optional.empty();
    }

    /** Returns the exchanges, threads and timers that the clients still have. */
    List<String> remainingResources();

    /** Returns what no thread has caught. */
    List<Throwable> uncaught();

    /** Returns what has happened in the store. It is called once, at the end. */
    StoreHistory storeHistory();

    /**
     * How the cluster is at one time.
     *
     * @param faultyMembers those that are stopped, frozen, cut off, learners, lagging or given up
     */
    record Condition(boolean hasLeader, Set<Integer> faultyMembers) {}

    /** Sets what is told when the condition of the cluster may have changed. A stage need not know that. */
    default void onCondition(Consumer<Condition> listener) {}

    /** Returns to how many members a client can choose to send a request. Behind a balancer it cannot choose. */
    default int targets() {
        return 1;
    }

    /** Returns whether each member has an endpoint of its own, and there are several. */
    default boolean hasSeveralEndpoints() {
        return false;
    }

    /** Returns whether the cluster may have failed in ways that the script has not asked for. */
    default boolean hadOtherDisruption() {
        return false;
    }

    /** Returns how late a thread may have been because the machine was busy. */
    default Duration slack() {
        return Duration.ZERO;
    }
}
