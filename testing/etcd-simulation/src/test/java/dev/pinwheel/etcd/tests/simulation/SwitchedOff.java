package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.world.Day;
import java.util.Map;

/**
 * The rules that the client is known to break, and the days and faults that it does not survive. The judge counts the
 * violations of these rules instead of reporting them, and the searches leave the others out, unless
 * {@code -Dsimulation.allRules=true} is set. Remove an entry together with the correction of the client.
 */
final class SwitchedOff {
    /** The text of each rule, and the defect of the client that breaks it. */
    private static final Map<String, String> RULES = Map.of();

    /** The kinds of day that the searches leave out, unless one asks for them. */
    private static final Map<Day, String> DAYS = Map.of();

    /** The faults that the searches leave out. */
    private static final Map<Fault, String> FAULTS = Map.of();

    private SwitchedOff() {}

    static boolean has(Day day) {
        return DAYS.containsKey(day) && !Boolean.getBoolean("simulation.allRules");
    }

    static boolean has(Fault fault) {
        return FAULTS.containsKey(fault) && !Boolean.getBoolean("simulation.allRules");
    }

    static boolean has(String rule) {
        return RULES.containsKey(rule) && !Boolean.getBoolean("simulation.allRules");
    }
}
