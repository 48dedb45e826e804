package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a subclass of {@code TransportTck} has set.
 *
 * @param speaksHttp1 whether the transport speaks HTTP/1.1, too
 * @param scale whether to run the test with 10,000 exchanges
 * @param skips the skipped rules, with reasons
 * @param reports the directory of the report
 */
public record Settings(
        TransportFactory factory,
        boolean speaksHttp1,
        Timeouts timeouts,
        boolean scale,
        Map<Rule, String> skips,
        Path reports) {

    /** Returns those of the given rules that the transport skips. */
    public Set<Rule> skipsAmong(Collection<Rule> rules) {
        return rules.stream().filter(skips::containsKey).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the option that selects HTTP/2, preferring prior knowledge, or OFF if the transport lacks HTTP/2. */
    Http2 http2() {
        if (!speaksHttp1 || factory.capabilities().contains(Capability.GRPC)) {
            return Http2.PRIOR_KNOWLEDGE;
        }
        return factory.capabilities().contains(Capability.HTTP2) ? Http2.NEGOTIATE : Http2.OFF;
    }

    /** Returns the option for the transports of a test. */
    Http2 http2For(Variant variant) {
        return speaksHttp1 && !variant.againOverHttp2() ? Http2.OFF : http2();
    }
}
