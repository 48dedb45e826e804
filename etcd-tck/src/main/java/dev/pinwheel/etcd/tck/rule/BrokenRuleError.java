package dev.pinwheel.etcd.tck.rule;

import java.io.Serial;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.opentest4j.AssertionFailedError;

/** A transport has broken a rule. The message says which, what to check and what the test saw. */
public final class BrokenRuleError extends AssertionFailedError {
    @Serial
    private static final long serialVersionUID = 1L;

    private final EnumSet<Rule> rules;
    private final String seen;

    /** Creates an error with the hints of the rules. */
    public BrokenRuleError(Set<Rule> rules, String seen, Throwable cause) {
        this(rules, "", seen, cause);
    }

    /** Creates an error with this hint, or with the hints of the rules if it is empty. */
    public BrokenRuleError(Set<Rule> rules, String hint, String seen, Throwable cause) {
        super(message(rules, hint, seen), cause);
        this.rules = EnumSet.copyOf(rules);
        this.seen = seen;
    }

    public Set<Rule> rules() {
        return EnumSet.copyOf(rules);
    }

    public String seen() {
        return seen;
    }

    private static String message(Set<Rule> rules, String hint, String seen) {
        return rules.stream()
                .sorted()
                .map(rule -> rule.id() + ": " + rule.sentence() + "\n  check: " + (hint.isEmpty() ? rule.hint() : hint))
                .collect(Collectors.joining("\n", "", "\n  seen: " + seen));
    }
}
