package dev.pinwheel.etcd.tck.rule;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Chooses the hints for a failure. A test's own hint replaces its rules' hints. */
public final class Hints {
    private Hints() {}

    /** Returns the hints for a wrong result or a missing event. */
    public static List<String> of(Set<Rule> rules, String ownHint) {
        return ownHint.isEmpty() ? rules.stream().sorted().map(Rule::hint).toList() : List.of(ownHint);
    }

    /** Returns the hints for an exchange that has failed unexpectedly. Most rules have none. */
    public static List<String> afterFailure(Set<Rule> rules, String ownHint) {
        return of(rules.stream().filter(Rule::hintExplainsFailure).collect(Collectors.toSet()), ownHint);
    }
}
