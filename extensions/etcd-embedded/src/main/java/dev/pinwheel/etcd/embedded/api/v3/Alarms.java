package dev.pinwheel.etcd.embedded.api.v3;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The active alarms of a cluster. Thread-safe. */
public final class Alarms {
    /** Matches every alarm type in a query. Activating it does nothing. */
    static final int NONE = 0;

    private static final int NO_SPACE = 1;
    private static final int CORRUPT = 2;

    private final Set<Alarm> active =
            new TreeSet<>(Comparator.comparingInt(Alarm::type).thenComparingLong(Alarm::member));

    /** An alarm of a member. */
    record Alarm(long member, int type) {

        /** Formats the alarm as it appears in a Status response. */
        @Override
        public String toString() {
            String name = type == NO_SPACE ? "NOSPACE" : type == CORRUPT ? "CORRUPT" : Integer.toString(type);
            return "memberID:" + Long.toUnsignedString(member) + " alarm:" + name + " ";
        }
    }

    synchronized List<Alarm> ofType(int type) {
        return active.stream()
                .filter(alarm -> type == NONE || alarm.type() == type)
                .toList();
    }

    synchronized Optional<Alarm> activate(Alarm alarm) {
        if (alarm.type() == NONE) {
            return Optional.empty();
        }
        active.add(alarm);
        return Optional.of(alarm);
    }

    synchronized Optional<Alarm> deactivate(Alarm alarm) {
        return Optional.of(alarm).filter(active::remove);
    }

    /** Returns whether a NOSPACE alarm is active, so members reject writes that need space. */
    boolean isOutOfSpace() {
        return !ofType(NO_SPACE).isEmpty();
    }

    /** Returns whether a CORRUPT alarm is active, so members reject all writes. */
    boolean isCorrupt() {
        return !ofType(CORRUPT).isEmpty();
    }
}
