package dev.pinwheel.etcd.spring.internal.config;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tells the health indicator and the gauge whether the application has the configuration that is in etcd. */
public final class ConfigStatus {
    private volatile @Nullable Report report;
    private volatile boolean hasNothing;
    private final Set<String> keptProperties = ConcurrentHashMap.newKeySet();

    /** The lower-case names are the values of the gauge's tag. */
    public enum State {
        CURRENT,
        REFUSED,
        /** An import, or a part of one, has never been read. */
        NEVER_READ,
        /** Reads are failing, a reload is blocked or a deletion had no effect, so values may be outdated. */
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

    /** Returns the modifiable set of properties that no source defines, but whose defaults were not restored. */
    public Set<String> keptProperties() {
        return keptProperties;
    }

    public void applied(Report next) {
        hasNothing = false;
        report = next.state() == State.CURRENT && !keptProperties.isEmpty()
                ? new Report(State.STALE, next.detail() + ", but deleted properties need a restart; see the log")
                : next;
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
