package dev.pinwheel.etcd.embedded;

import dev.pinwheel.etcd.embedded.cluster.Scheduler;
import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.FaultTarget;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Injects faults into a cluster. You can limit a fault to a number of requests, to one member, and to requests that
 * match a pattern.
 *
 * <pre>{@code
 * Injection lost = etcd.faults().next(1)
 *         .on(etcd.members().get(0))
 *         .matching(Requests.method("PUT").withPath("/v2/keys/foo"))
 *         .inject(Fault.resetAfterApplying());
 * etcd.faults().next(3).inject(Fault.stallBeforeHead()); // any request to any member
 * }</pre>
 *
 * <p>If several faults match a request, only the one that was injected first applies. When it is used up, the next one
 * applies. A request is counted once it has been fully received, before the member handles it. The
 * {@link EmbeddedEtcd#journal() journal} shows which fault applied to which request.
 *
 * <p>Thread-safe. A fault is active once {@code inject} returns, and inactive once {@link #clear()} returns. Requests
 * that are in flight during those calls may or may not be affected.
 */
public final class Faults {
    private final ActiveFaults activeFaults;
    private final List<EmbeddedMember> members;
    private final Scheduler scheduler;
    private final BooleanSupplier hasLeader;
    private final List<RandomFaults> randomFaults = new CopyOnWriteArrayList<>();

    Faults(ActiveFaults activeFaults, List<EmbeddedMember> members, Scheduler scheduler, BooleanSupplier hasLeader) {
        this.scheduler = scheduler;
        this.hasLeader = hasLeader;
        this.activeFaults = activeFaults;
        this.members = members;
    }

    /**
     * Plans a fault for the next {@code count} matching requests. The fault skips the Pinwheel client's background
     * probes and its version checks before auth calls, unless it is {@link Fault#resetOnConnect()}.
     *
     * @param count at least 1
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public Plan next(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count must be at least 1: " + count + ". Use always() for no limit");
        }
        return new Plan(new FaultTarget(OptionalInt.of(count), Optional.empty(), Requests.any()));
    }

    /**
     * Plans a fault that applies to all matching requests until it is cancelled, including the Pinwheel client's
     * background probes.
     */
    public Plan always() {
        return new Plan(new FaultTarget(OptionalInt.empty(), Optional.empty(), Requests.any()));
    }

    /**
     * Randomly drops requests and responses and restarts members, until you cancel the returned injection.
     *
     * <pre>{@code
     * Injection faults = cluster.faults().random(seed);
     * runTheApplication();
     * faults.cancel();
     * assertThat(balance()).as("%s", faults).isEqualTo(100);
     * }</pre>
     *
     * <p>About one in twenty requests and one in twenty responses are dropped by resetting the connection. About once a
     * second, a member is killed for up to 0.2 s, unless the cluster has no leader. Cancelling restarts that member
     * immediately, but the cluster may still need to elect a leader, so call the client's {@code awaitAvailable} before
     * you check the data.
     *
     * <p>Several faults in a row can make even an exactly-once write fail. Include the injection in assertion messages,
     * as the example does. To reproduce a failure, recreate the listed faults with {@link #next} in a separate test.
     *
     * @param seed the random seed. Threads and timers are real, so the same seed does not reproduce a run
     * @return an injection whose {@code toString()} lists the faults so far, and whose {@code hits()} counts them
     */
    public Injection random(long seed) {
        RandomFaults started = new RandomFaults(seed, members, scheduler, hasLeader);
        started.start(activeFaults);
        randomFaults.add(started);
        return started;
    }

    /** Cancels all faults, see {@link Injection#cancel()}. */
    public void clear() {
        List<RandomFaults> started = List.copyOf(randomFaults);
        started.forEach(RandomFaults::cancel);
        randomFaults.removeAll(started);
        activeFaults.clear();
    }

    /** The requests to which a fault will apply. Immutable. */
    public final class Plan {
        private final FaultTarget target;

        private Plan(FaultTarget target) {
            this.target = target;
        }

        /**
         * Restricts the fault to one member, replacing any member chosen earlier.
         *
         * @throws IllegalArgumentException if {@code member} belongs to another cluster, or has been removed or closed
         */
        public Plan on(EmbeddedMember member) {
            if (!members.contains(member)) {
                throw new IllegalArgumentException(
                        "member " + member + " belongs to another cluster. Use one of " + members);
            }
            if (member.isClosed()) {
                throw new IllegalArgumentException(
                        "member " + member + " has been removed or closed, so it no longer receives requests");
            }
            return new Plan(new FaultTarget(target.count(), Optional.of(member.name()), target.requests()));
        }

        /** Restricts the fault to requests that match a pattern, replacing any earlier pattern. */
        public Plan matching(Requests requests) {
            return new Plan(new FaultTarget(target.count(), target.member(), requests));
        }

        /**
         * Injects the fault.
         *
         * @throws IllegalArgumentException if a {@link Fault.OfConnection} fault is combined with {@link #matching}, or
         *     {@link Fault#refuse()} with {@link Faults#next}
         */
        public Injection inject(Fault fault) {
            if (fault instanceof Fault.OfConnection && target.requests() != Requests.any()) {
                throw new IllegalArgumentException(
                        fault + " applies to connections, not requests. Remove matching(" + target.requests() + ")");
            }
            if (fault instanceof Fault.Refuse && target.count().isPresent()) {
                throw new IllegalArgumentException(
                        "refuse() cannot be combined with next(), because a member never sees refused connections."
                                + " Use always() and cancel(), or resetOnConnect()");
            }
            return activeFaults.add(target, fault);
        }
    }
}
