package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests writes that are stuck waiting for a connection. They fail over early only if the transport can withdraw the
 * request, which guarantees that it is never sent (F14.6).
 */
class UnsentWriteTest {
    private final ScriptedTransport transport =
            new ScriptedTransport().on("a", silenceWhileConnecting()).on("b", bar("set"));

    @Test
    void withdrawn_failsOverWithinASecond() {
        transport.withWithdrawal();
        try (EtcdV2Client client = client()) {
            client.keys().set("/foo", "bar");

            assertThat(VirtualTime.elapsed()).isLessThan(ofSeconds(1));
            assertThat(transport.count("b", "/v2/keys/foo")).isOne();
        }
    }

    @Test
    void transportCannotWithdraw_failsOverAtTheResponseTimeout() {
        try (EtcdV2Client client = client()) {
            assertTakes(30_000, () -> client.keys().set("/foo", "bar"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void alreadySent_keepsWaitingAndIsNotResent(boolean isRedirected) {
        transport.withWithdrawal().on("c", silenceWhileConnecting());
        transport.onPath("a", "/v2/keys/foo", isRedirected ? redirect(307, "http://c:2379/v2/keys/foo") : silence());
        try (EtcdV2Client client = client()) {
            assertTakes(
                    30_000,
                    () -> assertThatThrownBy(() -> client.keys().set("/foo", "bar"))
                            .isInstanceOfSatisfying(
                                    ClusterException.class,
                                    failure -> assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN)));

            assertThat(transport.count("b", "/v2/keys/foo")).isZero();
        }
    }

    @Test
    void onlyEndpoint_exchangeFailsBeforeItIsCancelled_retriesOnTheNewConnection() {
        assertWriteOutlasts(ofMillis(500), new ScriptedTransport().failingWhenWithdrawn());
    }

    @Test // F3.1
    void onlyEndpoint_returnsAfterMoreThan30Seconds_retriesOnTheNewConnection() {
        assertWriteOutlasts(ofSeconds(40), new ScriptedTransport());
    }

    private static void assertWriteOutlasts(Duration outage, ScriptedTransport network) {
        network.withRoutes().withWithdrawal();
        try (EtcdV2Client client = warm(
                clientOf(network, "192.0.2.1").responseTimeout(ofSeconds(100)).livenessProbeAfter(ofMillis(250)))) {
            network.onAny(request ->
                    request.route().generation() == 0 || VirtualTime.elapsed().compareTo(outage) < 0
                            ? silenceWhileConnecting()
                            : bar("set"));

            client.keys().set("/foo", "bar");

            assertThat(VirtualTime.elapsed()).isBetween(outage, outage.plusSeconds(5));
        }
    }

    private EtcdV2Client client() {
        return warm(clientOf(transport, "a", "b").livenessProbeAfter(ofMillis(250)));
    }
}
