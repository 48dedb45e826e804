package dev.pinwheel.etcd.migrate;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A running copy of a v2 directory to the v3 API. It follows changes until it is closed, and keeps retrying while a
 * cluster is unavailable. Thread-safe.
 *
 * <pre>{@code
 * MigrationPlan plan = V2Migration.from(v2Client, "/app").to(v3Client);
 * try (V2Migration copy = plan.start()) {
 *     copy.awaitCaughtUp(Duration.ofMinutes(10));
 *     stopWriters();
 *     copy.awaitCaughtUp(Duration.ofMinutes(1));
 *     Comparison comparison = copy.verify();
 * }
 * }</pre>
 *
 * <p>The copy stores its state in v3, under {@code pinwheel/migrate-v2/}. It fails with a {@link MigrationException}
 * rather than undo what another application has written to v3.
 */
public final class V2Migration implements AutoCloseable {
    private final MigrationPlan plan;
    private final Copy copy;
    private final SharedLeases leases;
    private final CompletableFuture<Boolean> failure = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread copyThread = daemon("copy", this::runCopy);
    private final List<Thread> threads = List.of(copyThread, daemon("leases", this::keepLeasesAlive));
    private volatile boolean isClosed;

    /** The v2 side of a migration. */
    public interface From {
        /** Returns a plan for copying to this client's cluster, which may be the v2 cluster itself. */
        MigrationPlan to(EtcdClient v3);
    }

    private V2Migration(MigrationPlan plan, Copy copy, SharedLeases leases) {
        this.plan = plan;
        this.copy = copy;
        this.leases = leases;
    }

    /**
     * Starts building a migration plan. The caller remains responsible for closing both clients.
     *
     * @param v2 the source client. Its {@code bodyLimit} and {@code responseTimeout} must allow for the whole tree in
     *     one response. If it has a password, also set {@code maxConcurrentCalls(8)}, because
     *     {@link MigrationPlan#deleteSource()} makes 16 concurrent calls and etcd hashes the password for each one.
     * @param directory such as "/app", or "/" for all keys
     */
    public static From from(EtcdV2Client v2, String directory) {
        requireNonNull(v2, "v2");
        String from = Scope.clean(requireNonNull(directory, "directory"));
        return v3 -> new MigrationPlan(
                v2,
                requireNonNull(v3, "v3"),
                new Scope(from, Scope.below(from), List.of(), Optional.empty()),
                new StartChecks(false, false));
    }

    static V2Migration start(MigrationPlan plan, Copy copy, SharedLeases leases) {
        V2Migration migration = new V2Migration(plan, copy, leases);
        migration.threads.forEach(Thread::start);
        return migration;
    }

    /** Returns the copy's progress, even after the copy has ended. */
    public Progress progress() {
        return copy.progress();
    }

    /**
     * Waits until all changes made before this call have been copied. This reads the whole tree again.
     *
     * @throws MigrationException if the timeout expires or the copy has ended
     */
    public void awaitCaughtUp(Duration timeout) {
        if (!await(CompletableFuture.anyOf(failure, copy.catchUp()), timeout)) {
            throw MigrationException.notCaughtUp(timeout, progress());
        }
    }

    /**
     * Blocks for the given time while the copy runs.
     *
     * @throws MigrationException with the reason, as soon as the copy fails or is closed
     */
    public void followFor(Duration time) {
        await(failure, time);
    }

    /** Compares both sides, as {@link MigrationPlan#verify()} does. */
    public Comparison verify() {
        return plan.verify();
    }

    /** Stops the copy. Its keys and its state stay in v3. Closing twice does nothing. */
    @Override
    public void close() {
        isClosed = true;
        failure.completeExceptionally(new MigrationException("the copy is closed. Start a new one to resume"));
        boolean wasInterrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                thread.interrupt();
                try {
                    thread.join();
                } catch (InterruptedException _) {
                    wasInterrupted = true;
                }
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    static Thread daemon(String job, Runnable task) {
        return Thread.ofPlatform().name("pinwheel-migrate-" + job).daemon().unstarted(task);
    }

    private void runCopy() {
        try {
            copy.run();
            copy.ended(!isClosed);
        } catch (RuntimeException | Error e) {
            copy.ended(!isClosed); // An interrupt from close() is not a failure.
            failure.completeExceptionally(e);
        } finally {
            ended.countDown();
        }
    }

    private void keepLeasesAlive() {
        try {
            leases.keepAlive(ended);
        } catch (InterruptedException | RuntimeException | Error e) {
            failure.completeExceptionally(e);
            copyThread.interrupt(); // Stop the copy, because its keys would expire without renewals.
        }
    }

    private static boolean await(Future<?> future, Duration timeout) {
        try {
            future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw MigrationException.of(e);
        } catch (InterruptedException e) {
            throw MigrationException.interrupted(e);
        }
    }
}
