package dev.pinwheel.etcd.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.CallerRunsTransport;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseListener;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that v2 reads leave a partitioned member behind a TCP load balancer (F19.7). */
class V2BehindBalancerTest {
    private final ScriptedTransport ofCallers = new ScriptedTransport();
    private final ScriptedTransport ofOthers = new ScriptedTransport();
    private final EtcdV2Client.Builder builder = ScriptedClients.clientOf(new TwoPools(), "balancer")
            .livenessProbeAfter(Duration.ofMillis(250))
            .quorumProbeInterval(Duration.ofSeconds(2));
    private boolean hasInterceptors;

    @ParameterizedTest
    @CsvSource({"250, true", "250, false", "5000, true", "5000, false"})
    void blockingReads_atAPartitionedMember_catchUp(int pauseMillis, boolean probesReachItToo) {
        ofCallers.onAny(request -> respond(request, isFirstConnection(request)));
        ofOthers.onAny(request -> respond(request, probesReachItToo && isFirstConnection(request)));

        List<String> values = read(Duration.ofMillis(pauseMillis));

        assertThat(values).startsWith("5").endsWith("6").isSorted();
        assertThat(generations()).isSubsetOf(0L, 1L);
    }

    @Test
    void proxyReplacesErrorPages_readsStillCatchUp() {
        ofCallers.onAny(request -> respond(request, isFirstConnection(request)));
        ofOthers.onAny(request -> request.uri().getPath().equals("/health") && isFirstConnection(request)
                ? ScriptedTransport.text(503, "text/html", "Please try again later.")
                : respond(request, isFirstConnection(request)));

        assertThat(read(Duration.ofMillis(250))).startsWith("5").endsWith("6");
    }

    @Test
    void memberLagsNowAndThen_connectionStays() {
        AtomicInteger reads = new AtomicInteger();
        ofCallers.onAny(request -> respond(request, reads.incrementAndGet() % 3 == 0));
        ofOthers.onAny(request -> respond(request, false));

        assertThat(read(Duration.ofMillis(250))).containsOnly("6");

        assertThat(generations()).containsOnly(0L);
        assertThat(ofCallers.sent()).hasSizeGreaterThan(ofOthers.sent().size());
    }

    @Test
    void transportHasInterceptors_everyReadRunsOnTheCaller() {
        hasInterceptors = true;
        ofCallers.onAny(request -> respond(request, false));
        ofOthers.onAny(request -> respond(request, false));

        List<String> values = read(Duration.ofSeconds(5));

        assertThat(ofCallers.sent()).hasSameSizeAs(values);
    }

    @Test
    void curlListener_blockingReadsStillCatchUp() {
        ofCallers.onAny(request -> respond(request, isFirstConnection(request)));
        ofOthers.onAny(request -> respond(request, false));
        builder.curlListener(_ -> {});

        assertThat(read(Duration.ofMillis(250))).startsWith("5").endsWith("6");
    }

    private List<String> read(Duration pause) {
        List<String> values = new ArrayList<>();
        try (EtcdV2Client client = builder.build()) {
            for (int i = 0; i < 40; i++) {
                values.add(client.keys().get("/k").node().value());
                VirtualTime.pass(pause);
            }
        }
        return values;
    }

    private Stream<Long> generations() {
        return Stream.concat(ofCallers.sent().stream(), ofOthers.sent().stream())
                .map(request -> request.route().generation());
    }

    private static boolean isFirstConnection(HttpRequest request) {
        return request.route().generation() == 0;
    }

    /** The key's value is the member's index. */
    private static Reaction respond(HttpRequest request, boolean isBehind) {
        if (request.uri().getPath().equals("/health")) {
            return ScriptedTransport.text(isBehind ? 503 : 200, "text/plain", "{\"health\":\"" + !isBehind + "\"}");
        }
        String index = isBehind ? "5" : "6";
        return new Reaction.Answer(
                200, Headers.of("Content-Type", "application/json", "X-Etcd-Index", index), """
                {"action":"get","node":{"key":"/k","value":"%s","modifiedIndex":1,"createdIndex":1}}
                """.formatted(index));
    }

    /** Keeps the sockets of blocking calls apart from the others, as the Apache transport does. */
    private final class TwoPools implements TransportFactory, Transport {
        @Override
        public void execute(HttpRequest request, ResponseListener listener) {
            ofOthers.execute(request, listener);
        }

        @Override
        public void executeOnCaller(HttpRequest request, ResponseListener listener) {
            new CallerRunsTransport(ofCallers).executeOnCaller(request, listener);
        }

        @Override
        public boolean runsApplicationCode() {
            return hasInterceptors;
        }

        @Override
        public String name() {
            return "two-pools";
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.CALLER_RUNS, Capability.ROUTES);
        }

        @Override
        public Transport create(TransportConfig config) {
            return this;
        }

        @Override
        public void close() {
            ofCallers.close();
            ofOthers.close();
        }
    }
}
