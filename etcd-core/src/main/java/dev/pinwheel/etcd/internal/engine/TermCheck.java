package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.ClientRuntime;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Asks a member for its raft term, once for all the writes that wait for it (F20). Thread-safe. */
final class TermCheck {
    /** The time between two probes. */
    static final Duration INTERVAL = Duration.ofMillis(250);

    /** How long a probe may take, and how long its answer counts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ClientRuntime runtime;
    private final URI target;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile Answer last;

    /** The term is 0 if the member has not responded, or knows no leader. */
    private record Answer(long term, long askedAt) {}

    TermCheck(ClientRuntime runtime, URI target) {
        this.runtime = runtime;
        this.target = target;
        this.last = new Answer(0, runtime.nanoTime() - TIMEOUT.toNanos());
    }

    /** Sends a probe, unless one was just sent. */
    void ask(Health.Membership membership, Request probe) {
        long now = runtime.nanoTime();
        if (now - last.askedAt() >= INTERVAL.toNanos() / 2 && isAsking.compareAndSet(false, true)) {
            membership.askTerm(target, probe, TIMEOUT, term -> {
                last = new Answer(term, now);
                isAsking.set(false);
            });
        }
    }

    /** Returns the term that the member has just had, and after the given time; 0 if that is not known. */
    long after(long nanoTime) {
        Answer answer = last;
        boolean isFresh = runtime.nanoTime() - answer.askedAt() < TIMEOUT.toNanos();
        return isFresh && answer.askedAt() - nanoTime >= 0 ? answer.term() : 0;
    }
}
