package dev.pinwheel.etcd.internal.failover;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the client knows about one target over one connection, and whether that shows it to be dead or useless (F13,
 * F19, F20). Without I/O or clock: times are readings of one monotonic clock, in nanoseconds.
 *
 * <p>Every limit is a multiple of the <em>probe time</em>, which is twice what the target usually takes. Time in which
 * a probe waits behind an upload, or in which the process stands still, does not count.
 *
 * <p>Any thread may report what calls and streams do. Only the timer's thread reports probes and asks for judgements.
 */
public final class Evidence {
    /** The probe times after which a silent member counts as stopped. Other members are asked after half of them. */
    public static final int STOPPED = 2;

    /** The probe times until a silent connection is replaced. */
    private static final int DEAD = 3;

    /** The milliseconds to add while replacements follow each other. A busy cluster then gets fewer handshakes. */
    private static final List<Integer> BACK_OFF = List.of(0, 0, 250, 1_250, 3_250);

    /** A new process loads classes and makes its first TLS handshake, so its first connections get this much more. */
    private static final int COLD_START = 3;

    /** The probe times for which a member must answer quickly before a request without a response counts as lost. */
    private static final int OVERTAKEN = 20;

    private static final long RESOLUTION = Duration.ofMillis(1).toNanos();
    private static final long MAX_LATENESS = Duration.ofMillis(250).toNanos();
    private static final long TIME_PER_BYTE = 4_000; // 2 Mbit/s
    private static final long MAX_UPLOAD_TIME = Duration.ofSeconds(8).toNanos();

    private final long createdAt;
    private final int replacements; // Of the connections before this one that were replaced soon after they began.
    private final UsualTime roundTrip;
    private final UsualTime quorumRead;
    private final AtomicLong uploading = new AtomicLong();
    private volatile long heardAt;
    private volatile long servedAt;
    private volatile long readAt;
    private volatile boolean isRefusing;
    private volatile long refusingSince;

    private final Wait forAnything = new Wait();
    private final Wait forLiveness = new Wait();
    private final Wait forQuorum = new Wait();
    private final Wait forTerm = new Wait();
    private long term;
    private long termAskedAt;
    private long steadySince; // No probe has been late since then, and the probes have not become much quicker.
    private long overtakenUntil;

    /** The wait for one kind of response. It begins with the first probe, and lasts through all that follow. */
    private final class Wait {
        private boolean isOn;
        private long since;
        private long upload;

        void begin(long now) {
            if (!isOn) {
                isOn = true;
                since = now;
                upload = uploadTime().toNanos();
            }
        }

        void endIfBefore(long time) {
            isOn &= time - since < 0;
        }

        void restartIfBefore(long time) {
            since = time - since > 0 ? time : since;
        }

        boolean lasts(long time, Moment now) {
            return isOn && now.hasPassed(time + upload, since);
        }
    }

    /** The evidence for the first connection to a target. */
    public Evidence(long now) {
        this(now, 0, new UsualTime(now), new UsualTime(now));
    }

    private Evidence(long now, int replacements, UsualTime roundTrip, UsualTime quorumRead) {
        this.createdAt = now;
        this.replacements = replacements;
        this.roundTrip = roundTrip;
        this.quorumRead = quorumRead;
        this.heardAt = now - Duration.ofSeconds(1).toNanos();
        this.servedAt = heardAt;
        this.readAt = now;
        this.steadySince = now;
        this.overtakenUntil = heardAt;
    }

    /** Returns the evidence for the connection that replaces this one. Both learn the usual times together. */
    public Evidence next(long now) {
        boolean isSoon = now - createdAt < (COLD_START + 1) * timeUntilDead() + timeForRefusals();
        return new Evidence(now, isSoon ? Math.min(replacements + 1, BACK_OFF.size() - 1) : 1, roundTrip, quorumRead);
    }

    /** A part of any response has arrived. */
    public void heard(long now) {
        if (now - heardAt > RESOLUTION) { // A read costs less than a write when many threads do it.
            heardAt = now;
        }
    }

    /** Data has arrived for a call or stream that needs a leader. A probe may have to wait behind it. */
    public void served(long now) {
        if (isRefusing || now - servedAt > RESOLUTION) {
            isRefusing = false;
            servedAt = now;
        }
    }

    /** A call has got its response after this time. */
    public void answered(CallKind kind, long took) {
        roundTrip.called(took);
        if (!kind.isLocal()) {
            quorumRead.called(took);
        }
    }

    /** The member has answered a read from its own copy. Returns true once in each interval. */
    public boolean readLocally(long now, long interval) {
        boolean isFirst = now - readAt >= interval;
        if (isFirst) {
            readAt = now;
        }
        return isFirst;
    }

    /**
     * The member has not processed a request, for example because it is cut off or a learner. Returns whether that has
     * lasted so long that a balancer should be asked for another member.
     */
    public boolean refused(long now) {
        if (!isRefusing) {
            refusingSince = now;
            isRefusing = true;
        }
        return now - refusingSince >= timeForRefusals();
    }

    /** A large request has begun, or has ended if the number is negative. */
    public void uploads(long bytes) {
        uploading.addAndGet(bytes);
    }

    /** A probe is sent. */
    public void asked(Probe probe, long now) {
        silence().begin(now);
        (probe == Probe.LIVENESS ? forLiveness : forQuorum).begin(now);
    }

    /** A probe has ended, however late. */
    public void probed(Probe probe, Probe.Result result, long sentAt, long now) {
        boolean isLate = result == Probe.Result.SILENT || now - sentAt > probeTime(probe);
        long timeBefore = probeTime(Probe.QUORUM);
        if (result != Probe.Result.SILENT) {
            heardAt = now;
        }
        if (result == Probe.Result.HEALTHY) {
            roundTrip.probed(sentAt, now);
        }
        if (probe == Probe.QUORUM && result == Probe.Result.HEALTHY) {
            quorumRead.probed(sentAt, now);
            isRefusing = false;
        }
        if (probe == Probe.QUORUM && (result == Probe.Result.HEALTHY || result == Probe.Result.INCONCLUSIVE)) {
            forQuorum.isOn = false;
        }
        long time = probeTime(Probe.QUORUM);
        if (isLate || time <= timeBefore / 2) {
            steadySince = now;
        } else if (now - steadySince >= OVERTAKEN * time) {
            overtakenUntil = now - OVERTAKEN * time;
        }
    }

    /** The member is asked for its raft term. */
    public void askedForTerm(long now) {
        forTerm.begin(now);
    }

    /** The member has told its term. It is 0 if it has not responded, or knows no leader. */
    public void toldTerm(long told, long askedAt) {
        forTerm.isOn = false;
        term = told;
        termAskedAt = askedAt;
    }

    /** The process has stood still, so responses may wait in the socket. All waits begin again. */
    public void stoodStill(long now) {
        silence();
        List.of(forAnything, forLiveness, forQuorum, forTerm).forEach(wait -> wait.restartIfBefore(now));
    }

    /** No probe is open or follows, so those that were slow or have failed say nothing about the next use. */
    public void forgetProbes() {
        roundTrip.forget();
        quorumRead.forget();
        List.of(forAnything, forLiveness, forQuorum).forEach(wait -> wait.isOn = false);
    }

    /** Whether a check that runs so much too late shows that the process has stood still. */
    public static boolean isPause(long lateness) {
        return lateness > MAX_LATENESS;
    }

    /** Returns the least time that a call deserves. A new connection takes several round trips. */
    public Duration timeForCall() {
        return Duration.ofNanos(DEAD * probeTime(Probe.QUORUM));
    }

    /** Returns after what time a probe is late. */
    public long probeTime(Probe probe) {
        return Math.max(roundTrip.probeTime(), probe == Probe.QUORUM ? quorumRead.probeTime() : 0);
    }

    /** Returns how long the large requests that are on their way may take on a slow line. */
    public Duration uploadTime() {
        return Duration.ofNanos(Math.min(MAX_UPLOAD_TIME, uploading.get() * TIME_PER_BYTE));
    }

    /** Returns when something has last arrived. */
    public long heardAt() {
        return heardAt;
    }

    /** Returns when data has last arrived that needs a leader. */
    public long servedAt() {
        return servedAt;
    }

    /** Whether nothing has arrived since a probe was sent. */
    public boolean isUnanswered() {
        return silence().isOn;
    }

    /** Whether nothing has arrived for this time since a probe was sent. */
    public boolean isSilentFor(long time, Moment now) {
        return silence().lasts(time, now);
    }

    /** Whether the member seems to have stopped. A probe that needs no quorum must be among those that are late. */
    public boolean isStopped(Moment now) {
        long probeTime = probeTime(Probe.LIVENESS);
        return isSilentFor(STOPPED * probeTime, now) && forLiveness.lasts(probeTime, now);
    }

    /** Whether the connection has been silent for so long that later requests should take a new one. */
    public boolean isDead(boolean isColdStart, Moment now) {
        int factor = isColdStart && replacements < BACK_OFF.size() - 1 ? COLD_START : 1;
        return isStopped(now) && isSilentFor(factor * timeUntilDead(), now);
    }

    /**
     * Whether the member has failed its quorum probes for this time, and has served nothing else that needs a leader.
     */
    public boolean lacksQuorumFor(long time, Moment now) {
        return forQuorum.lasts(time, now) && now.hasPassed(time, servedAt);
    }

    /** Whether the member has answered probes steadily for so long that a request from that time is probably lost. */
    public boolean hasOvertaken(long sentAt) {
        return overtakenUntil - sentAt >= 0;
    }

    /** Returns the raft term that the member has now, if it was asked after the given time; otherwise 0. */
    public long termAfter(long time, Moment now) {
        boolean isOutdated = forTerm.lasts(DEAD * probeTime(Probe.LIVENESS), now);
        return termAskedAt - time >= 0 && !isOutdated ? term : 0;
    }

    private Wait silence() {
        forAnything.endIfBefore(heardAt);
        forLiveness.endIfBefore(heardAt);
        return forAnything;
    }

    private long timeUntilDead() {
        return DEAD * probeTime(Probe.LIVENESS)
                + Duration.ofMillis(BACK_OFF.get(replacements)).toNanos();
    }

    /** After an outage, calls fail for so long if this member stays cut off: 1, 2 or 4 s. */
    private long timeForRefusals() {
        return Duration.ofSeconds(1L << Math.min(replacements, 2)).toNanos();
    }
}
