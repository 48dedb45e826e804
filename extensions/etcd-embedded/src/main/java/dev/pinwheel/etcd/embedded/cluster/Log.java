package dev.pinwheel.etcd.embedded.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The commands that the members have agreed on, in their order. The first position is 1. */
final class Log {
    // etcd then makes a snapshot and removes older entries.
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
            // Continues until there is no older command.
        }
    }
}
