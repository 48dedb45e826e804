package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.exchange.ExchangeCheck;
import dev.pinwheel.etcd.tck.exchange.Sample;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.neighbour.NeighbourCheck;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The jqwik properties of the suite. */
public enum RandomTest {
    EXCHANGES("random exchanges"),
    NEIGHBOURS("isolation"),
    FAILOVER_V3("failover with the v3 API"),
    FAILOVER_V2("failover with the v2 API");

    private final String title;

    RandomTest(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /** Returns the rules without which the test cannot pass. A transport that skips one of them skips the test. */
    public Set<Rule> rules() {
        return switch (this) {
            case EXCHANGES -> ExchangeCheck.RULES;
            case NEIGHBOURS -> NeighbourCheck.RULES;
            case FAILOVER_V3, FAILOVER_V2 -> Set.of();
        };
    }

    /** Returns the failure of a sample, with the name of its protocol in the message. */
    public AssertionError withProtocol(Throwable failure, List<Object> sample) {
        String protocol = Fixture.protocolOf(
                switch (this) {
                    case EXCHANGES -> ((Sample) sample.get(0)).http2();
                    case NEIGHBOURS, FAILOVER_V3 -> Http2.PRIOR_KNOWLEDGE;
                    case FAILOVER_V2 -> Http2.OFF;
                });
        return failure instanceof BrokenRuleError broken
                ? broken.over(protocol)
                : new AssertionError("over " + protocol + ", " + TestRun.describe(failure), failure);
    }

    /** Returns why the test does not apply to a transport; empty if it does. A factory can be costly to make. */
    public Optional<String> whyNotApplicable(Supplier<TransportFactory> factory) {
        boolean needsGrpc = this == NEIGHBOURS || this == FAILOVER_V3;
        if (needsGrpc && !factory.get().capabilities().contains(Capability.GRPC)) {
            return Optional.of("the transport does not declare " + Capability.GRPC);
        }
        if (this == FAILOVER_V2 && !Fixture.speaksHttp1(factory.get())) {
            return Optional.of("the transport does not speak HTTP/1.1");
        }
        return Optional.empty();
    }
}
