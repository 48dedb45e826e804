package dev.pinwheel.etcd.internal.v3.session;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Timer;
import dev.pinwheel.etcd.internal.v3.RestatedFailures;
import dev.pinwheel.etcd.internal.v3.Retries;
import dev.pinwheel.etcd.internal.v3.lease.LeaseManager;
import dev.pinwheel.etcd.internal.v3.lease.ManagedLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a session. After a loss, asks for a new one until it has it. Only the steps of the session call it,
 * except for {@link #give}, {@link #idForHolder} and {@link #isAlive}.
 */
final class SessionLease {
    private final ManagedSession session;
    private final Executor mailbox;
    private final LeaseManager leases;
    private final Calls calls;
    private final Duration ttl;
    private final Retries retries;
    private final List<CompletableFuture<ManagedLease>> callers = new ArrayList<>();
    private final List<CompletableFuture<ManagedLease>> others = new ArrayList<>();

    /**
     * Makes the application a holder of the lease, so that a revocation waits for the margin. Nothing depends on this
     * future, because the session's state tells the application of a loss.
     */
    private final CompletableFuture<String> application = new CompletableFuture<>();

    private volatile @Nullable ManagedLease lease;
    private @Nullable CompletableFuture<ManagedLease> grant;
    private Timer.Task next = Timer.Task.NEVER;

    SessionLease(ManagedSession session, Executor mailbox, Duration ttl) {
        this.session = session;
        this.mailbox = mailbox;
        this.leases = session.services().leases();
        this.calls = session.calls();
        this.ttl = ttl;
        this.retries = new Retries("the grant of a new lease for a session", calls);
    }

    boolean isAlive() {
        ManagedLease now = lease;
        return now != null && now.isAlive();
    }

    /**
     * Returns the id of the lease, if that is certain to exist. The application may attach keys to it that the session
     * does not know, so it counts as a holder from now on, and gets its time to stop after a loss (L1.2).
     */
    OptionalLong idForHolder() {
        ManagedLease now = lease;
        if (now == null) {
            return OptionalLong.empty();
        }
        now.addHolder(application); // Before the check, so that each later loss finds the holder.
        return now.isAlive() ? OptionalLong.of(now.id()) : OptionalLong.empty();
    }

    boolean is(ManagedLease other) {
        return lease == other;
    }

    /** Takes over a lease. */
    void adopt(ManagedLease granted) {
        lease = granted;
        granted.addLossListener(reason -> mailbox.execute(this::noticeLoss));
    }

    /**
     * Completes a future with the lease, now or when there is one. A closed session ends its keys instead.
     *
     * @param isForCaller whether to end the pause between two grants, and to pass the failure of the next one on
     */
    void give(CompletableFuture<ManagedLease> wanted, boolean isForCaller) {
        mailbox.execute(() -> {
            noticeLoss();
            if (lease != null) {
                wanted.complete(lease);
            } else if (isForCaller) {
                callers.add(wanted);
                ask();
            } else {
                others.add(wanted);
            }
        });
    }

    private void noticeLoss() {
        ManagedLease last = lease;
        if (last != null && !last.isAlive()) {
            lease = null;
            session.onLeaseLost();
            ask();
        }
    }

    private void ask() {
        if (grant == null && lease == null && !session.isClosed()) {
            next.cancel();
            grant = leases.grant(calls, ttl);
            Futures.whenDone(grant, (granted, failure) -> mailbox.execute(() -> onGrantEnded(granted, failure)));
        }
    }

    private void onGrantEnded(ManagedLease granted, @Nullable Throwable failure) {
        grant = null;
        if (session.isClosed()) {
            if (failure == null) {
                leases.discard(granted);
            }
        } else if (failure == null) {
            retries.succeeded();
            adopt(granted);
            session.checkRestored();
            take(callers).forEach(wanted -> wanted.complete(granted));
            take(others).forEach(wanted -> wanted.complete(granted));
        } else if (failure instanceof EtcdException known) {
            next = leases.after(retries.pauseAfter(failure), () -> mailbox.execute(this::ask));
            String reason = "the session has no lease: " + RestatedFailures.headline(known);
            take(callers)
                    .forEach(wanted ->
                            wanted.completeExceptionally(RestatedFailures.of(known, reason, Outcome.NOT_APPLIED)));
        } else if (failure instanceof IllegalStateException) {
            session.discard(); // The client is closed.
        } else {
            throw Futures.unchecked(failure);
        }
    }

    private static <T> List<T> take(List<T> waiting) {
        List<T> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    /** Revokes the lease. The result completes when a member has answered, or the deadline for calls has passed. */
    CompletableFuture<Boolean> close() {
        ManagedLease last = lease;
        lease = null;
        next.cancel();
        if (grant != null) {
            grant.cancel(false);
        }
        return last == null ? CompletableFuture.completedFuture(false) : leases.end(last, calls);
    }
}
