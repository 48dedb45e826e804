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
        /** Reads fail or a reload is blocked, and the application has earlier values. */
        STALE
    }

    /** A state with its reason, which has no value from etcd. */
    public record Report(State state, String detail) {}

    public ConfigStatus(Optional<ImportResult> start) {
        report = start.map(ImportResult::report).orElse(null);
        hasNothing = start.filter(
                        result -> result.snapshot() == null && result.report().state() == State.NEVER_READ)
                .isPresent();
    }

    /** Returns nothing in an application without imports. */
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

    /** Replaces {@link State#REFUSED}, because the blocked reload may be the one that fixes the value. */
    public void reloadBlocked(String reason) {
        boolean isIncomplete =
                report().filter(now -> now.state() == State.NEVER_READ).isPresent();
        report = new Report(isIncomplete ? State.NEVER_READ : State.STALE, reason);
    }

    /** Keeps a state that is worse than {@link State#STALE}. */
    public void readFailed(String reason) {
        State state = report().map(Report::state).orElse(State.CURRENT);
        if (state != State.REFUSED) {
            report = new Report(state == State.NEVER_READ ? state : State.STALE, reason);
        }
    }
}
