package dev.pinwheel.etcd.tck.rule;

import java.io.Serial;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.opentest4j.AssertionFailedError;

/** Reports that a transport broke a rule. The message names the rule, what the test saw, and what to check. */
public final class BrokenRuleError extends AssertionFailedError {
    @Serial
    private static final long serialVersionUID = 1L;

    private final EnumSet<Rule> rules;
    private final String seen;
    private final String[] hints; // An array, because the error is serializable.
    private final String replay;

    /** Creates an error with the hints of the rules. */
    public BrokenRuleError(Set<Rule> rules, String seen, Throwable cause) {
        this(rules, "", seen, cause);
    }

    /** Creates an error with this hint, or with the hints of the rules if it is empty. */
    public BrokenRuleError(Set<Rule> rules, String hint, String seen, Throwable cause) {
        this(rules, seen, Hints.of(rules, hint), "", cause);
    }

    /**
     * Creates an error with exactly these hints.
     *
     * @param replay the last lines of the message, which help to repeat the test; may be empty
     */
    public BrokenRuleError(Set<Rule> rules, String seen, List<String> hints, String replay, Throwable cause) {
        super(message(rules, seen, hints, replay), cause);
        this.hints = hints.toArray(String[]::new);
        this.rules = EnumSet.copyOf(rules);
        this.seen = seen;
        this.replay = replay;
    }

    /** Returns this error with the name of a protocol in front of what the test saw. */
    public BrokenRuleError over(String protocol) {
        return new BrokenRuleError(rules, "over " + protocol + ", " + seen, hints(), replay, this);
    }

    public Set<Rule> rules() {
        return EnumSet.copyOf(rules);
    }

    public String seen() {
        return seen;
    }

    public List<String> hints() {
        return List.of(hints);
    }

    private static String message(Set<Rule> rules, String seen, List<String> hints, String replay) {
        List<String> lines = new ArrayList<>();
        EnumSet.copyOf(rules).forEach(rule -> lines.add(rule.id() + ": " + rule.sentence()));
        lines.add("  seen: " + seen);
        hints.forEach(hint -> lines.add("  check: " + hint));
        replay.lines().forEach(line -> lines.add("  " + line));
        return String.join("\n", lines);
    }
}
