package dev.pinwheel.etcd.internal.engine;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Asks a member for its raft term, once for all the writes that wait for it (F20). Thread-safe. */
final class TermCheck {
    /** The time between two probes. */
    static final Duration INTERVAL = Duration.ofMillis(250);

    /** How long a probe may take, and how long its answer counts. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Engine engine;
    private final URI target;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile Answer last;

    /** The term is 0 if the member has not responded, or knows no leader. */
    private record Answer(long term, long askedAt) {}

    TermCheck(Engine engine, URI target) {
        this.engine = engine;
        this.target = target;
        this.last = new Answer(0, engine.runtime().nanoTime() - TIMEOUT.toNanos());
    }

    /** Sends a probe, unless one was just sent. */
    void ask(Request probe) {
        long now = engine.runtime().nanoTime();
        if (now - last.askedAt() >= INTERVAL.toNanos() / 2 && isAsking.compareAndSet(false, true)) {
            engine.direct().askOrigin(target, probe, TIMEOUT, origin -> {
                // The check also tells the client the term, which it has no other way to learn if all writes are slow.
                Optional<Origin> ours = origin.filter(
                        one -> engine.membership().check(target, one).isEmpty());
                last = new Answer(ours.map(Origin::term).orElse(0L), now);
                isAsking.set(false);
            });
        }
    }

    /** Returns the term that the member has just had, and after the given time; 0 if that is not known. */
    long after(long nanoTime) {
        Answer answer = last;
        boolean isFresh = engine.runtime().nanoTime() - answer.askedAt() < TIMEOUT.toNanos();
        return isFresh && answer.askedAt() - nanoTime >= 0 ? answer.term() : 0;
    }
}
