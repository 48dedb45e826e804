package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.exchange.ExchangeCheck;
import dev.pinwheel.etcd.tck.exchange.Sample;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.Set;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** If a transport opts out of the request header rule (T6.3), the random tests must accept any Host header. */
class SkippedHostRuleTest {
    private final ExchangeCheck check = new ExchangeCheck(new Factory(), Timeouts.DEFAULT.forHangs());

    @Provide
    Arbitrary<Sample> samples() {
        return check.samples(Set.of(Rule.T6_3));
    }

    @Property(tries = 2, seed = "1", shrinking = ShrinkingMode.OFF)
    void hostWithoutPort_passes(@ForAll("samples") Sample sample) {
        assertThatCode(() -> check.run(sample)).doesNotThrowAnyException();
    }

    private static final class Factory implements TransportFactory {
        @Override
        public String name() {
            return "omits-port";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.THREAD_PER_EXCHANGE);
        }

        @Override
        public Transport create(TransportConfig config) {
            return new OmitsPort(new ReferenceTransportFactory(Flaws.none()).create(config));
        }
    }

    private record OmitsPort(Transport transport) implements Transport {
        @Override
        public void execute(HttpRequest request, ResponseListener listener) {
            HttpRequest.Builder changed = HttpRequest.builder(request.method(), request.uri())
                    .headers(request.headers().with("Host", request.uri().getHost()));
            transport.execute(request.body().map(changed::body).orElse(changed).build(), listener);
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
