package dev.pinwheel.etcd.internal.v3.session;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.protocol.FailureText;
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
 * The current lease of a session. After a loss, requests a new lease until etcd grants one. Only the session's mailbox
 * calls this class, except for {@link #supply}, {@link #idForHolder}, {@link #endJobs} and {@link #isAlive}.
 */
final class SessionLease {
    private final ManagedSession session;
    private final Executor mailbox;
    private final LeaseManager leases;
    private final Calls calls;
    private final Duration ttl;
    private final Retries retries;
    private final List<CompletableFuture<ManagedLease>> callers = new ArrayList<>();
    private final List<CompletableFuture<ManagedLease>> backgroundWaiters = new ArrayList<>();

    private volatile @Nullable ManagedLease lease;
    private volatile @Nullable ManagedLease lastAdopted; // Unlike "lease", it outlasts a loss.
    private volatile boolean isIdKnown; // Whether the application has asked for the ID of that lease.
    private Runnable removeHolder = () -> {};
    private @Nullable CompletableFuture<ManagedLease> grant;
    private Timer.Task next = Timer.Task.NEVER;

    SessionLease(ManagedSession session, Executor mailbox, Duration ttl) {
        this.session = session;
        this.mailbox = mailbox;
        this.leases = session.services().leases();
        this.calls = session.calls();
        this.ttl = ttl;
        this.retries = new Retries("replacing a session's lease", calls);
    }

    boolean isAlive() {
        ManagedLease now = lease;
        return now != null && now.isAlive();
    }

    /**
     * Returns the ID of the lease, if the lease is alive. The application may attach its own keys to that lease, so it
     * gets time to stop before a lost lease is revoked (L1.2).
     */
    OptionalLong idForHolder() {
        ManagedLease now = lease;
        if (now == null) {
            return OptionalLong.empty();
        }
        isIdKnown = true; // Set it first, so that a loss right after isAlive() finds it.
        return now.isAlive() ? OptionalLong.of(now.id()) : OptionalLong.empty();
    }

    /**
     * Keeps a closing client from waiting for the exclusive keys. Their holds stay open if it has already warned them.
     */
    void endJobs() {
        leases.jobs().removeAll(requireNonNull(lastAdopted));
    }

    boolean is(ManagedLease other) {
        return lease == other;
    }

    /**
     * Makes a granted lease the session's current one, and listens for its loss. Only holders are warned without a
     * lock, so the session is a holder until its mailbox has noticed the loss, or longer if the application knows the
     * ID.
     */
    void adopt(ManagedLease granted) {
        isIdKnown = false;
        lease = granted;
        lastAdopted = granted;
        CompletableFuture<String> warning = new CompletableFuture<>();
        Futures.onSuccess(warning, _ -> session.warnOfLoss());
        removeHolder = granted.addHolder(warning);
        granted.addLossListener(_ -> mailbox.execute(this::noticeLoss));
    }

    /**
     * Completes {@code wanted} with the lease as soon as one is available. If the session closes first, {@code wanted}
     * is not completed here; the session closes the waiting {@link ManagedKey} instead.
     *
     * @param isForCaller whether a caller is waiting. If so, a missing lease is requested immediately, and a failed
     *     grant fails {@code wanted}
     */
    void supply(CompletableFuture<ManagedLease> wanted, boolean isForCaller) {
        mailbox.execute(() -> {
            noticeLoss();
            if (lease != null) {
                wanted.complete(lease);
            } else if (isForCaller) {
                callers.add(wanted);
                requestGrant();
            } else {
                backgroundWaiters.add(wanted);
            }
        });
    }

    private void noticeLoss() {
        ManagedLease last = lease;
        if (last != null && !last.isAlive()) {
            lease = null;
            session.onLeaseLost();
            if (!isIdKnown) {
                removeHolder.run();
            }
            requestGrant();
        }
    }

    private void requestGrant() {
        if (leases.jobs().isClosed()) {
            session.discard(); // A closing client takes the lease from exclusive keys before it refuses grants.
        } else if (grant == null && lease == null && !session.isClosed()) {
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
            drain(callers).forEach(wanted -> wanted.complete(granted));
            drain(backgroundWaiters).forEach(wanted -> wanted.complete(granted));
        } else if (failure instanceof EtcdException known) {
            if (known instanceof RefusedException) {
                session.onGrantRefused();
            }
            next = leases.after(retries.pauseAfter(failure), () -> mailbox.execute(this::requestGrant));
            String reason =
                    "the session has no lease: " + FailureText.withoutUnknownOutcome(RestatedFailures.headline(known));
            drain(callers)
                    .forEach(wanted ->
                            wanted.completeExceptionally(RestatedFailures.of(known, reason, Outcome.NOT_APPLIED)));
        } else if (failure instanceof IllegalStateException) {
            session.discard(); // The client is closed.
        } else {
            throw Futures.unchecked(failure);
        }
    }

    private static <T> List<T> drain(List<T> waiting) {
        List<T> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    /** Revokes the lease. The future completes when a member responds or the call deadline passes. */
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
