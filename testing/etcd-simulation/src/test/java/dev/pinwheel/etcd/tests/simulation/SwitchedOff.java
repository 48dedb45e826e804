package dev.pinwheel.etcd.tests.simulation;

import java.util.Map;

/**
 * The rules that the client is known to break. The judge counts their violations instead of reporting them, unless
 * {@code -Dsimulation.allRules=true} is set. Remove an entry together with the correction of the client.
 */
final class SwitchedOff {
    /** The text of each rule, and the defect of the client that breaks it. */
    private static final Map<String, String> RULES = Map.ofEntries(
            Map.entry("a call fails because the cluster is slow", "the client takes a slow member for a dead one"),
            Map.entry("a hold is lost because the cluster is slow", "the client takes a slow member for a dead one"),
            Map.entry(
                    "a lost lease is revoked before its holder has had time to stop", "the client revokes it at once"),
            Map.entry(
                    "a holder does not learn that its key was overwritten", "a holder's watch reports only deletions"));

    private SwitchedOff() {}

    static boolean has(String rule) {
        return RULES.containsKey(rule) && !Boolean.getBoolean("simulation.allRules");
    }
}
