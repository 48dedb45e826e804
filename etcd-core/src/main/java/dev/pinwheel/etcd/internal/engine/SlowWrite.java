package dev.pinwheel.etcd.internal.engine;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a write without a response is worth waiting for (F20). It is while its member responds, has a leader
 * and stays in the same raft term, because then only a disk is slow. For one thread at a time.
 */
final class SlowWrite {
    private static final Duration WITHOUT_DEADLINE = Duration.ofSeconds(10);

    /** What the last probe means for the write. */
    enum Prospect {
        /** Wait beyond the response timeout. */
        GOOD,
        /** Wait until the response timeout. */
        UNKNOWN,
        /** Stop waiting: the member would have applied the write before anything of the new term. */
        NEW_TERM
    }

    private final Health.Membership membership;
    private final Connection connection;
    private final Request probe;
    private final long sentAt;
    private final long termBefore;
    private final Optional<Deadline> limit;
    private long firstTerm;

    private SlowWrite(
            Health.Membership membership,
            Connection connection,
            Request probe,
            long sentAt,
            long termBefore,
            Optional<Deadline> limit) {
        this.membership = membership;
        this.connection = connection;
        this.probe = probe;
        this.sentAt = sentAt;
        this.termBefore = termBefore;
        this.limit = limit;
    }

    /**
     * Returns the state of a request that has begun to wait; empty if only the response timeout counts for it.
     *
     * @param termBefore the last term that the client had seen when it sent the request, or 0
     * @param alternatives how many other endpoints may get the request
     */
    static Optional<SlowWrite> of(
            CallOptions options, Connection connection, CallKind kind, long sentAt, long termBefore, int alternatives) {
        if (!kind.isWrite()
                || kind.isLocal()
                || options.monitor().isEmpty()
                || options.responseTimeout().isZero()
                || !options.settings().waitsForSlowWrites()) {
            return Optional.empty();
        }
        Deadline deadline = options.deadline().orElseGet(() -> Deadline.in(options.runtime(), WITHOUT_DEADLINE));
        boolean isRepeated = kind == CallKind.EXACTLY_ONCE || alternatives > 0; // That gets the other half.
        Optional<Deadline> limit = isRepeated
                ? Optional.of(Deadline.in(options.runtime(), deadline.left().dividedBy(2)))
                : Optional.of(deadline).filter(own -> options.deadline().isEmpty());
        return options.protocol()
                .termProbe()
                .map(probe -> new SlowWrite(options.membership(), connection, probe, sentAt, termBefore, limit));
    }

    /** Returns what is known now, and asks the member again. */
    Prospect look() {
        long term = connection.term().after(sentAt);
        if (!connection.isCurrent()) {
            return Prospect.UNKNOWN; // A probe would take another connection than the write.
        }
        connection.term().ask(membership, probe);
        if (term == 0) {
            return Prospect.UNKNOWN;
        }
        firstTerm = firstTerm == 0 ? term : firstTerm;
        if (term > firstTerm) {
            return Prospect.NEW_TERM;
        }
        // An election before the first probe may have been before the write, or may have dropped it.
        boolean isSameTerm = termBefore == 0 || termBefore == term;
        boolean hasTime = limit.map(until -> !until.left().isZero()).orElse(true);
        return isSameTerm && hasTime ? Prospect.GOOD : Prospect.UNKNOWN;
    }
}
