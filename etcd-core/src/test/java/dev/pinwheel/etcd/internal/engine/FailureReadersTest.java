package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.failover.Targets;
import dev.pinwheel.etcd.internal.observe.ClientEvents;
import dev.pinwheel.etcd.internal.protocol.CallExceptions;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v3.RestatedFailures;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Feeds real failure messages to the code that consumes them, to catch any rewording that would break that code. */
class FailureReadersTest {
    private final FakeMember member = new FakeMember();

    @Test // F5.1
    void writeAbortedByAnElection_doesNotMoveThePin() {
        FakeNetwork network =
                new FakeNetwork(_ -> request -> FakeMember.is(request, "Put") ? silence() : member.apply(request));
        try (EtcdClient client = network.client("http://a:1", "http://b:1").build()) {
            client.kv().get("k");
            member.term = 3;
            assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(ClusterException.class);
            member.term = 4;
            assertThatThrownBy(() -> client.kv().put("k", "v")).isInstanceOf(ClusterException.class);

            assertThat(network.transport().sent())
                    .filteredOn(request -> FakeMember.is(request, "Put"))
                    .extracting(request -> request.uri().getHost())
                    .containsExactly("a", "a");
        }
    }

    @Test // F18
    void failureAtOneAddress_isRecognizedByTheLog() {
        URI endpoint = URI.create("http://two-addresses:1");
        FakeNetwork network = new FakeNetwork(_ -> _ -> refuse()).name("two-addresses", "127.0.0.1", "127.0.0.2");
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.pinwheel.etcd");
        try (EtcdClient client = network.client(endpoint.toString()).build()) {
            var failure = catchThrowableOfType(
                            ClusterException.class, () -> client.kv().get("k"))
                    .failures()
                    .get(0);
            log.setFilter(line -> lines.add(line.getMessage()));

            new ClientEvents(
                            List.of(),
                            Runnable::run,
                            List::of,
                            network.transport().runtime())
                    .failedOver("a read", endpoint, Duration.ZERO, List.of(failure));

            assertThat(lines).anyMatch(line -> line.contains(endpoint + ": " + failure.description()));
            assertThat(ClientEvents.describe(Targets.of(endpoint, "127.0.0.1"), failure.description()))
                    .startsWith(endpoint + " at 127.0.0.1: cannot connect");
        } finally {
            log.setFilter(null);
        }
    }

    @ParameterizedTest // E5
    @CsvSource({"14, etcdserver: request timed out", "8, etcdserver: mvcc: database space exceeded"})
    void leaseGrantInDoubt_doesNotClaimThatThePutMayHaveBeenApplied(int code, String error) {
        FakeNetwork network = new FakeNetwork(
                _ -> request -> FakeMember.is(request, "LeaseGrant") ? grpcError(code, error) : member.apply(request));
        try (EtcdClient client = network.client("http://a:1").build()) {
            EtcdException failure = catchThrowableOfType(
                    EtcdException.class, () -> client.kv().put(Put.of("k", "v").withTtl(ofSeconds(60))));

            assertThat(failure.getSuppressed()[0]).hasMessageContainingAll("UNKNOWN", "may have been applied");
            assertThat(failure)
                    .hasMessageContaining(error)
                    .hasMessageNotContainingAny("UNKNOWN", "may have been applied");
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test // E2
    void restatedHeadline_keepsTheMessage_andListsEachEndpointOnce() {
        FakeNetwork network = new FakeNetwork(_ -> _ -> refuse());
        try (EtcdClient client = network.client("http://a:1", "http://b:1").build()) {
            ClusterException failure = catchThrowableOfType(
                    ClusterException.class, () -> client.kv().put("two\nlines", "v"));

            String headline = RestatedFailures.headline(failure);

            assertThat(headline).endsWith("outcome NOT_APPLIED)");
            assertThat(RestatedFailures.of(failure, headline, failure.outcome()))
                    .hasMessage(failure.getMessage());
        }
    }

    @Test // E10
    void lineBreakInAProtocolError_doesNotTruncateTheHeadline() {
        InvalidResponse invalid = InvalidResponse.notHttp(URI.create("http://a:1"), new IOException("first\nsecond"));

        assertThat(RestatedFailures.headline(CallExceptions.of(Request.read("/"), invalid)))
                .endsWith("first.second");
    }
}
