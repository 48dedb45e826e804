package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests health probes on a scripted cluster (F13). The client prefers host "a" and fails over to "b". The response
 * timeout is 30 s.
 */
class ProbesTest {
    private static final Reaction VERSION = text(200, "application/json", "{\"etcdserver\":\"3.4.23\"}");
    private static final Reaction HEALTHY = text(200, "text/plain", "{\"health\":\"true\"}");
    private static final Reaction UNHEALTHY = text(503, "text/plain", "{\"health\":\"false\"}\n");
    private static final Duration SOON = Duration.ofMillis(20);

    private final ScriptedTransport transport = new ScriptedTransport();
    private final Events events = new Events();

    @Test // F13
    void stoppedEndpoint_readLeavesIt_beforeTheTimeout() {
        transport.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            assertTakes(
                    520, () -> assertThat(client.keys().get("/foo").endpoint()).isEqualTo(uri("b")));

            assertThat(transport.count("a", "/version")).isEqualTo(1);
            assertThat(client.endpoints()).containsExactly(uri("b"), uri("a"));
            await().untilAsserted(() -> assertThat(events.reported)
                    .containsExactly("a suspect: no response to GET /version for 500 ms. It may be down or hung"));
        }
    }

    @Test // F13
    void callKeepsWaiting_whileItsEndpointAnswersProbes() {
        transport.on("a", silence()).onPath("a", "/version", VERSION).on("b", bar("get"));
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            CompletableFuture<KeysResponse> waiting = client.async().keys().get("/foo", GetOptions.quorum());

            await().until(() -> transport.count("a", "/version") == 3);
            assertThat(waiting).isNotDone();
            assertThat(transport.hosts()).doesNotContain("b");
            assertThat(events.reported).isEmpty();
        }
    }

    @Test // F13
    void endpointThatAnswersOtherCalls_isNotSuspect() {
        transport
                .on("a", silence())
                .onPath("a", "/v2/keys/other", bar("get", "/other"))
                .on("b", bar("get"));
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            CompletableFuture<KeysResponse> waiting = client.async().keys().get("/foo");

            for (int i = 0; i < 200; i++) {
                client.keys().get("/other");
                pass(SOON);
            }
            assertThat(events.reported).isEmpty();
            assertThat(waiting).isNotDone();

            assertThat(join(waiting).endpoint())
                    .as("a no longer responds to anything")
                    .isEqualTo(uri("b"));
        }
    }

    @Test // F13
    void silentEndpoint_noOtherResponds_isNotSuspect() {
        transport.on("a", silence()).on("b", refuse());
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            CompletableFuture<KeysResponse> waiting = client.async().keys().get("/foo");

            pass(Duration.ofSeconds(3));
            assertThat(events.reported).isEmpty();
            assertThat(waiting).isNotDone();

            transport.on("b", bar("get"));
            assertThat(join(waiting).endpoint()).isEqualTo(uri("b"));
        }
    }

    @Test // F13
    void thousandWaitingCalls_oneProbeAtATime() {
        transport.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            List<CompletableFuture<KeysResponse>> calls = Stream.generate(
                            () -> client.async().keys().get("/foo"))
                    .limit(1_000)
                    .toList();

            assertThat(calls)
                    .allSatisfy(call -> assertThat(join(call).endpoint()).isEqualTo(uri("b")));
            assertThat(transport.count("a", "/version")).isEqualTo(1);
        }
    }

    @Test // F6
    void waitingWrite_isNotRepeated_afterSuspicion() {
        transport.on("a", silence()).on("b", bar("set", "/other"));
        try (EtcdV2Client client = livenessProbing("a", "b")) {
            CompletableFuture<KeysResponse> write = client.async().keys().set("/foo", "bar");

            await().until(() -> client.endpoints().get(0).equals(uri("b")));
            assertThat(write).isNotDone();
            assertThat(client.keys().set("/other", "bar").endpoint())
                    .as("the next call starts elsewhere")
                    .isEqualTo(uri("b"));
            assertThat(transport.count("b", "/v2/keys/foo")).isZero();
            assertThat(transport.count("a", "/v2/keys/foo")).isEqualTo(1);
        }
    }

    @Test // F14
    void lastEndpointOfACall_isAwaited_evenIfSuspect() {
        transport.on("a", silence()).on("b", refuse()).onPath("b", "/version", VERSION);
        try (EtcdV2Client client = livenessProbing("b", "a")) {
            CompletableFuture<KeysResponse> call = client.async().keys().get("/foo");

            await().until(() -> events.reported.size() == 1);
            assertThat(call).isNotDone();
        }
    }

    @Test // F13
    void suspectThatResponds_isTrusted_andThePinStays() {
        transport
                .on("a", silence())
                .onPath("a", "/version", silence(), VERSION)
                .on("b", bar("get"))
                .onPath("b", "/health", HEALTHY);
        try (EtcdV2Client client = probing(SOON, SOON, "a", "b", "c")) {
            client.keys().get("/foo");

            await().until(() -> {
                client.keys().get("/foo");
                return events.reported.size() == 2;
            });
            assertThat(events.reported.get(1)).isEqualTo("a recovered");
            assertThat(client.endpoints()).as("the pin stays").containsExactly(uri("b"), uri("c"), uri("a"));
        }
    }

    @Test // F13
    void endpointRecoveredByACall_isReportedOnce() {
        transport
                .on("a", silence(), bar("get"))
                .onPath("a", "/version", reset(), VERSION)
                .onPath("a", "/health", HEALTHY)
                .on("b", bar("get"), refuse())
                .onPath("b", "/health", HEALTHY);
        Duration never = Duration.ofSeconds(20);
        try (EtcdV2Client client = warm(clientOf(transport, "a", "b")
                .responseTimeout(ScriptedClients.SHORT)
                .livenessProbeAfter(never)
                .quorumProbeInterval(SOON)
                .listener(events))) {
            client.keys().get("/foo");
            assertThat(client.keys().get("/foo").endpoint()).isEqualTo(uri("a"));

            pass(Duration.ofSeconds(3));
            assertThat(client.endpoints()).containsExactly(uri("a"), uri("b"));
            await().untilAsserted(() -> assertThat(events.reported)
                    .containsExactly(
                            "a suspect: timed out after 100 ms waiting for response headers; the request may have been received (see responseTimeout)",
                            "a recovered"));
        }
    }

    @Test // F13
    void isolatedEndpoint_readsLeaveIt() {
        transport
                .on("a", bar("get"))
                .onPath("a", "/health", UNHEALTHY)
                .on("b", refuse())
                .on("c", bar("get"))
                .onPath("c", "/health", HEALTHY);
        try (EtcdV2Client client = probing(Duration.ZERO, SOON, "a", "b", "c")) {
            await().until(() -> client.keys().get("/foo").endpoint().equals(uri("c")));

            await().untilAsserted(
                            () -> assertThat(events.reported)
                                    .containsExactly(
                                            "a suspect: no successful quorum probe for 1 s. It may be hung, overloaded or partitioned"));
        }
    }

    @Test // F13
    void isolatedEndpoint_readsAtAnotherPathLeaveIt() {
        transport
                .on("a", bar("get"))
                .onPath("a", "/health", UNHEALTHY)
                .on("b", bar("get"))
                .onPath("b", "/health", HEALTHY);
        try (EtcdV2Client client = probing(Duration.ZERO, SOON, "a", "b")) {
            KeysApi proxied = client.keysAt("/proxied/v2/keys");

            await().until(() -> proxied.get("/foo").endpoint().equals(uri("b")));
        }
    }

    @Test // F13
    void noHealthyEndpoint_nothingChanges() {
        transport
                .on("a", bar("get"))
                .onPath("a", "/health", UNHEALTHY)
                .on("b", bar("get"))
                .onPath("b", "/health", UNHEALTHY);
        try (EtcdV2Client client = probing(Duration.ZERO, SOON, "a", "b")) {
            await().until(() -> {
                client.keys().get("/foo");
                return transport.count("b", "/health") >= 3;
            });

            assertThat(client.endpoints()).containsExactly(uri("a"), uri("b"));
            assertThat(events.reported).isEmpty();
        }
    }

    @Test // F13
    void inconclusiveHealth_raisesNoSuspicion() {
        transport
                .on("a", bar("get"))
                .onPath("a", "/health", text(404, "text/plain", "no such page"))
                .on("b", bar("get"))
                .onPath("b", "/health", HEALTHY);
        try (EtcdV2Client client = probing(Duration.ZERO, SOON, "a", "b")) {
            await().until(() -> {
                client.keys().get("/foo");
                return transport.count("a", "/health") >= 2;
            });

            assertThat(events.reported).isEmpty();
        }
    }

    /** Returns whether the client sends nothing for 500 ms, which is 25 probe intervals. */
    private boolean isQuiet() {
        int before = transport.sent().size();
        pass(Duration.ofMillis(500));
        return transport.sent().size() == before;
    }

    @Test // F13
    void singleEndpoint_isNeverProbed() {
        transport.on("a", silence());
        try (EtcdV2Client client = probing(SOON, SOON, "a")) {
            CompletableFuture<KeysResponse> call = client.async().keys().get("/foo");

            assertThat(isQuiet()).isTrue();
            assertThat(call).isNotDone();
            assertThat(transport.hosts()).containsExactly("a");
        }
    }

    @Test // F13
    void idleClient_sendsNothing() {
        transport.on("a", bar("get"));
        try (EtcdV2Client client = probing(SOON, SOON, "a", "b")) {
            client.keys().get("/foo");

            await().until(this::isQuiet);
        }
    }

    @Test // F13
    void close_endsTheProbes() {
        transport.on("a", silence());
        EtcdV2Client client = livenessProbing("a", "b");
        CompletableFuture<KeysResponse> call = client.async().keys().get("/foo");
        await().until(() -> transport.count("a", "/version") > 0);

        client.close();

        assertThatThrownBy(() -> join(call)).hasCauseInstanceOf(CallCancelledException.class);
        assertThat(isQuiet()).isTrue();
    }

    @Test // E8
    void negativeTimes_areRefused() {
        Duration negative = Duration.ofMillis(-1);
        assertThatThrownBy(() -> EtcdV2Client.builder().livenessProbeAfter(negative))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("livenessProbeAfter must not be negative: PT-0.001S");
        assertThatThrownBy(() -> EtcdV2Client.builder().quorumProbeInterval(negative))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorumProbeInterval must not be negative: PT-0.001S");
    }

    private EtcdV2Client livenessProbing(String... hosts) {
        return probing(SOON, Duration.ZERO, hosts);
    }

    private EtcdV2Client probing(Duration livenessAfter, Duration quorumInterval, String... hosts) {
        return clientOf(transport, hosts)
                .livenessProbeAfter(livenessAfter)
                .quorumProbeInterval(quorumInterval)
                .listener(events)
                .build();
    }

    private static URI uri(String host) {
        return URI.create("http://" + host + ":2379");
    }

    private static final class Events implements ClientListener {
        private final List<String> reported = new CopyOnWriteArrayList<>();

        @Override
        public void endpointSuspected(EndpointEvent event) {
            reported.add(event.endpoint().getHost() + " suspect: " + event.reason());
        }

        @Override
        public void endpointRecovered(EndpointEvent event) {
            reported.add(event.endpoint().getHost() + " recovered");
        }
    }
}
