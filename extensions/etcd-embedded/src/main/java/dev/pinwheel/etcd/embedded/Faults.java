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
 * The faults of a cluster. Each fault has a number of requests, a member and a pattern of requests.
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
 * applies. A fault counts complete requests, before the member handles them. The {@link EmbeddedEtcd#journal() journal}
 * shows which fault applied to which request.
 *
 * <p>Thread-safe. A fault applies from the end of {@code inject} to the end of {@link #clear()}, which can miss
 * requests in progress.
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
     * Starts a fault for the next matching requests. It spares the probes that Pinwheel's client sends by itself,
     * unless the fault is {@link Fault#resetOnConnect()}.
     *
     * @param count at least 1
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public Plan next(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count is " + count + "; give at least 1, or use always()");
        }
        return new Plan(new FaultTarget(OptionalInt.of(count), Optional.empty(), Requests.any()));
    }

    /**
     * Starts a fault for all matching requests, until it is cancelled. It also hits the probes with which Pinwheel's
     * client checks a member.
     */
    public Plan always() {
        return new Plan(new FaultTarget(OptionalInt.empty(), Optional.empty(), Requests.any()));
    }

    /**
     * Loses requests and responses, and restarts members, at random until it is cancelled.
     *
     * <pre>{@code
     * Injection faults = cluster.faults().random(seed);
     * runTheApplication();
     * faults.cancel();
     * assertThat(balance()).as("%s", faults).isEqualTo(100);
     * }</pre>
     *
     * <p>About one request in twenty is lost, and as many responses, each with a reset of the connection. About once a
     * second, a member is killed for up to 0.2 s, but not while the cluster has no leader. Cancelling restarts that
     * member at once; the cluster may still need an election then.
     *
     * @param seed chooses the random numbers. Threads and timers are real, so the same seed does not repeat a run
     * @return the faults. Their {@code toString()} lists what they did, and {@code hits()} counts it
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
         * Restricts the fault to one member.
         *
         * @throws IllegalArgumentException if {@code member} belongs to another cluster, or has been removed or closed
         */
        public Plan on(EmbeddedMember member) {
            if (!members.contains(member)) {
                throw new IllegalArgumentException(
                        "member " + member + " belongs to another cluster; use one of " + members);
            }
            if (member.isClosed()) {
                throw new IllegalArgumentException(
                        "member " + member + " has been removed or closed, and receives nothing any more");
            }
            return new Plan(new FaultTarget(target.count(), Optional.of(member.name()), target.requests()));
        }

        /** Restricts the fault to some requests. */
        public Plan matching(Requests requests) {
            return new Plan(new FaultTarget(target.count(), target.member(), requests));
        }

        /**
         * Injects the fault.
         *
         * @throws IllegalArgumentException if the fault affects connections, which have no request to match; or if it
         *     is {@link Fault#refuse()} with a count
         */
        public Injection inject(Fault fault) {
            if (fault instanceof Fault.OfConnection && target.requests() != Requests.any()) {
                throw new IllegalArgumentException(
                        fault + " applies before there is a request; remove matching(" + target.requests() + ")");
            }
            if (fault instanceof Fault.Refuse && target.count().isPresent()) {
                throw new IllegalArgumentException(
                        "the member does not learn of connections that are refused, and cannot count them; use always()"
                                + " and cancel(), or resetOnConnect()");
            }
            return activeFaults.add(target, fault);
        }
    }
}
