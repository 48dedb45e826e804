package dev.pinwheel.etcd.embedded;

import dev.pinwheel.etcd.embedded.cluster.Scheduler;
import dev.pinwheel.etcd.embedded.control.ActiveFaults;
import dev.pinwheel.etcd.embedded.control.FaultTarget;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.fault.Injection;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * Implements {@link Faults#random}. Thread-safe.
 *
 * <p>Synchronizing on this object ensures that no member is killed after {@link #cancel}. A member's server thread must
 * never take this lock: killing a member joins that thread while holding the lock, which would deadlock.
 */
final class RandomFaults implements Injection {
    /** On average, one in this many requests is lost, which is rare enough that a retry usually succeeds. */
    private static final int REQUESTS_PER_LOSS = 20;

    private static final int MAX_MILLIS_BETWEEN_RESTARTS = 2_000;
    private static final int MAX_MILLIS_DOWN = 200;

    private final long seed;
    private final List<EmbeddedMember> members;
    private final Scheduler scheduler;
    private final BooleanSupplier hasLeader;
    private final Random forRequests;
    private final Random forRestarts;
    private final long startedAt = System.nanoTime();
    private final Queue<String> done = new ConcurrentLinkedQueue<>();
    private List<Injection> losses = List.of();
    private Optional<EmbeddedMember> killed = Optional.empty();
    private volatile boolean isCancelled;

    RandomFaults(long seed, List<EmbeddedMember> members, Scheduler scheduler, BooleanSupplier hasLeader) {
        this.seed = seed;
        this.members = members;
        this.scheduler = scheduler;
        this.hasLeader = hasLeader;
        // Scramble the seed, because Random's first values are similar for nearby seeds such as 1, 2 and 3.
        SplittableRandom seeds = new SplittableRandom(seed);
        this.forRequests = new Random(seeds.nextLong());
        this.forRestarts = new Random(seeds.nextLong());
    }

    synchronized void start(ActiveFaults faults) {
        losses = List.of(
                faults.add(some("lost a request for"), Fault.resetBeforeResponse()),
                faults.add(some("lost a response to"), Fault.resetAfterApplying()));
        killLater();
    }

    private FaultTarget some(String loss) {
        return new FaultTarget(
                OptionalInt.empty(), Optional.empty(), Requests.any().with(request -> draws(loss, request)));
    }

    private boolean draws(String loss, ReceivedRequest request) {
        boolean isHit = forRequests.nextInt(REQUESTS_PER_LOSS) == 0;
        if (isHit) {
            note(request.member() + " " + loss + " " + request.method() + " " + request.path());
        }
        return isHit;
    }

    private void killLater() {
        scheduler.schedule(Duration.ofMillis(forRestarts.nextInt(MAX_MILLIS_BETWEEN_RESTARTS)), this::kill);
    }

    private synchronized void kill() {
        if (isCancelled) {
            return;
        }
        EmbeddedMember member = members.get(forRestarts.nextInt(members.size()));
        int millis = forRestarts.nextInt(MAX_MILLIS_DOWN);
        if (hasLeader.getAsBoolean() && member.killIfRunning()) {
            killed = Optional.of(member);
            note(member.name() + " was killed for " + millis + " ms");
        }
        scheduler.schedule(Duration.ofMillis(millis), () -> {
            restart();
            killLater();
        });
    }

    private synchronized void restart() {
        killed.ifPresent(EmbeddedMember::restartIfKilled);
        killed = Optional.empty();
    }

    private void note(String fault) {
        done.add("after " + Duration.ofNanos(System.nanoTime() - startedAt).toMillis() + " ms, " + fault);
    }

    @Override
    public int hits() {
        return done.size();
    }

    @Override
    public OptionalInt remaining() {
        return isCancelled ? OptionalInt.of(0) : OptionalInt.empty();
    }

    @Override
    public synchronized void cancel() {
        isCancelled = true;
        losses.forEach(Injection::cancel);
        restart();
    }

    /** Returns the seed, and a line for each fault. */
    @Override
    public String toString() {
        return "random faults with the seed " + seed + ":"
                + (done.isEmpty() ? " none so far" : "\n  " + String.join("\n  ", done));
    }
}
