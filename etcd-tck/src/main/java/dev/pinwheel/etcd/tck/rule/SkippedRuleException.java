package dev.pinwheel.etcd.tck.rule;

import java.io.Serial;
import java.util.EnumSet;
import java.util.Set;
import org.opentest4j.TestAbortedException;

/** Aborts a test that has started, because it relies on rules that the transport skips. */
public final class SkippedRuleException extends TestAbortedException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final EnumSet<Rule> skips;

    public SkippedRuleException(Set<Rule> skips) {
        super("the transport skips " + Rule.ids(skips));
        this.skips = EnumSet.copyOf(skips);
    }

    public Set<Rule> skips() {
        return EnumSet.copyOf(skips);
    }
}
