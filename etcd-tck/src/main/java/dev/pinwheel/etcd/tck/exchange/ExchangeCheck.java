package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Certificates;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.TlsOptions;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import net.jqwik.api.Arbitrary;
import org.opentest4j.TestAbortedException;

/**
 * Runs random exchanges on a transport. Every byte must arrive once, unchanged and in order, and the transport must
 * keep its full capacity.
 */
public final class ExchangeCheck {
    /** The rules that all exchanges test or rely on. */
    public static final Set<Rule> RULES = Set.of(
            Rule.T2_1,
            Rule.T2_2,
            Rule.T2_3,
            Rule.T2_4,
            Rule.T2_5,
            Rule.T2_6,
            Rule.T3_1,
            Rule.T3_4,
            Rule.T3_6,
            Rule.T3_7,
            Rule.T3_9,
            Rule.T3_11,
            Rule.T4_1,
            Rule.T4_2,
            Rule.T4_4,
            Rule.T4_5,
            Rule.T4_6,
            Rule.T5_2,
            Rule.T6_1,
            Rule.T6_2,
            Rule.T6_7,
            Rule.T7_1);

    /** Additional rules that gRPC exchanges test or rely on. */
    public static final Set<Rule> GRPC_RULES = Set.of(Rule.T8_1, Rule.T8_2, Rule.T8_3, Rule.T8_4, Rule.T8_5, Rule.T8_6);

    private final TransportFactory factory;
    private final Timeouts timeouts;
    private final TlsConfig clientTls;
    private final TlsOptions serverTls;

    public ExchangeCheck(TransportFactory factory, Timeouts timeouts) {
        this.factory = factory;
        this.timeouts = timeouts;
        try (Fixture fixture = newFixture()) {
            Certificates certificates = fixture.certificates();
            this.clientTls = certificates.client();
            this.serverTls = certificates.server();
        }
    }

    /**
     * Returns samples for the protocols that the transport speaks, and the options that it accepts. Leaves out the
     * protocol GRPC if it needs a skipped rule, and aborts the test if nothing remains.
     */
    public Arbitrary<Sample> samples(Set<Rule> skipped) {
        boolean playsGrpc = Collections.disjoint(skipped, GRPC_RULES);
        try (Fixture fixture = newFixture()) {
            List<Setup> setups = Setup.supportedBy(fixture, clientTls).stream()
                    .filter(setup -> playsGrpc || setup.protocol() != Setup.Protocol.GRPC)
                    .toList();
            if (setups.isEmpty()) {
                throw new TestAbortedException("each sample needs a skipped rule or a refused option");
            }
            return RandomExchanges.samples(setups, skipped);
        }
    }

    /** Runs a sample, and throws a {@link BrokenRuleError} if the transport breaks a rule. */
    public void run(Sample sample) throws InterruptedException, ExecutionException {
        try (Fixture fixture = newFixture()) {
            new SampleRun(sample, fixture, clientTls, serverTls).run();
            fixture.closeAndCheckLeaks();
        }
    }

    private Fixture newFixture() {
        return new Fixture(factory, timeouts, false, Http2.OFF); // Each sample sets its own protocol.
    }
}
