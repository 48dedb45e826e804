package dev.pinwheel.etcd.embedded.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The committed commands, in order. Positions start at 1. */
final class Log {
    // After this many entries, etcd takes a snapshot and discards the older ones.
    private static final int MAX_SIZE = 100_000;

    private final Map<Long, Command> commands = new HashMap<>();
    private long end;

    /** Returns the position of the new command. */
    long append(Command command) {
        end++;
        commands.put(end, command);
        commands.remove(end - MAX_SIZE);
        return end;
    }

    /** Returns the position of the last command; 0 if there is none. */
    long end() {
        return end;
    }

    /** Returns the command at a position; empty if it was removed. */
    Optional<Command> at(long position) {
        return Optional.ofNullable(commands.get(position));
    }

    /** Removes the commands that all members have applied. */
    void removeUpTo(long position) {
        for (long old = position; commands.remove(old) != null; old--) {
            // The loop condition does the removing, and stops when no older command is left.
        }
    }
}
