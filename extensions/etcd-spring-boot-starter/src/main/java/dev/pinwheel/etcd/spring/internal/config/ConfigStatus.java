package dev.pinwheel.etcd.spring.internal.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the health indicator and the gauge whether the application has the configuration that is in etcd. */
public final class ConfigStatus {
    private volatile @Nullable Report report;
    private volatile boolean hasNothing;

    /** The lower-case names are the values of the gauge's tag. */
    public enum State {
        CURRENT,
        REFUSED,
        /** An import, or a part of one, has never been read. */
        NEVER_READ,
        /** Reads are failing or a reload is blocked, so the application may have outdated values. */
        STALE
    }

    /** A state and its explanation, which never contains a value from etcd. */
    public record Report(State state, String detail) {}

    public ConfigStatus(Optional<ImportResult> start) {
        report = start.map(ImportResult::report).orElse(null);
        hasNothing = start.filter(
                        result -> result.snapshot() == null && result.report().state() == State.NEVER_READ)
                .isPresent();
    }

    /** Returns the latest report, or empty if the application has no imports. */
    public Optional<Report> report() {
        return Optional.ofNullable(report);
    }

    /** Returns whether the application runs without any of its imports. */
    public boolean hasNothing() {
        return hasNothing;
    }

    /** Returns whether all imports are optional, and no read of them has ever succeeded. */
    public boolean hasNeverRead() {
        return hasNothing
                && report().filter(now -> now.state() == State.NEVER_READ).isPresent();
    }

    public void applied(Report next) {
        hasNothing = false;
        report = next;
    }

    public void refused(String reason) {
        report = new Report(State.REFUSED, reason);
    }

    /**
     * Records a blocked reload. This overrides {@link State#REFUSED}, because that reload may be the one that fixes the
     * rejected value.
     */
    public void reloadBlocked(String reason) {
        boolean isIncomplete =
                report().filter(now -> now.state() == State.NEVER_READ).isPresent();
        report = new Report(isIncomplete ? State.NEVER_READ : State.STALE, reason);
    }

    /** Puts back the report that {@link #reloadBlocked} replaced. */
    public void reloadUnblocked(Report previous) {
        report = previous;
    }

    /** Records a failed read. The state becomes {@code STALE}, unless it is {@code REFUSED} or {@code NEVER_READ}. */
    public void readFailed(String reason) {
        State state = report().map(Report::state).orElse(State.CURRENT);
        if (state != State.REFUSED) {
            report = new Report(state == State.NEVER_READ ? state : State.STALE, reason);
        }
    }
}
