package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.Level;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;

/** The TCK, set up for a flawed transport. Other tests launch it, such as {@link FlawedTransportsTest}. */
@ExtendWith(FlawParameters.class)
class FlawedTransportTck extends TransportTck {
    private static final Set<Rule> COSTLY = EnumSet.of(Rule.T6_5, Rule.T7_2);

    private final Flaw flaw;
    private final Timeouts timeouts;

    FlawedTransportTck(Flaw flaw, Timeouts timeouts) {
        this.flaw = flaw;
        this.timeouts = timeouts;
        if (flaw.leaksAsSideEffect()) {
            skip("T4.6", "whether a passing test leaks a socket depends on timing");
        }
        for (Rule rule : Rule.values()) {
            boolean costly = rule.level() == Level.OPTIONAL || COSTLY.contains(rule);
            if (costly && !flaw.breaks().contains(rule)) {
                skip(rule.id(), "takes long, or heap, threads and sockets by the thousand");
            }
        }
    }

    @Override
    protected TransportFactory factory() {
        return new ReferenceTransportFactory(Flaws.only(flaw));
    }

    @Override
    protected double timeFactor() {
        return timeouts.factor();
    }

    @Override
    protected Path reports() {
        return Path.of("target", "etcd-tck", "flaws");
    }
}
