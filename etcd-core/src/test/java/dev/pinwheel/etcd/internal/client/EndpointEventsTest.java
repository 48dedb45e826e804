package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.threadsNamed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EndpointEvent;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/** Tests the endpoint events that a client reports to its listeners and its log (F17, E9, E13). */
final class EndpointEventsTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final Events events = new Events();

    @Test // F17
    void killedMember_attemptAndFailoverAreReported() {
        transport.on("a", refuse()).on("b", bar("set"));
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").listener(events).build()) {
            client.keys().set("/foo", "bar");
            client.keys().set("/foo", "bar");

            await().untilAsserted(() -> assertThat(events.seen)
                    .containsExactly(
                            "attemptFailed a PUT /v2/keys/foo: cannot connect: scripted",
                            "failedOver b PUT /v2/keys/foo: http://a:2379: cannot connect: scripted"));
        }
    }

    @Test // F17
    void failover_isReportedWhenCallsStartAtTheNewMember() {
        transport.on("a", refuse()).on("b", bar("get"));
        CompletableFuture<EtcdV2Client> built = new CompletableFuture<>();
        CompletableFuture<URI> first = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void failedOver(EndpointEvent event) {
                first.complete(join(built).endpoints().get(0));
            }
        };
        try (EtcdV2Client client = clientOf(transport, "a", "b")
                .listener(listener)
                .callbackExecutor(Runnable::run)
                .build()) {
            built.complete(client);
            client.keys().get("/foo");
        }
        assertThat(join(first)).hasHost("b");
    }

    @Test // F17
    void silentMember_suspicionAndRecoveryAreReported() {
        transport.on("a", silence(), bar("get")).on("b", bar("get"), refuse());
        try (EtcdV2Client client =
                warm(clientOf(transport, "a", "b").listener(events).responseTimeout(ScriptedClients.SHORT))) {
            client.keys().get("/foo");
            client.keys().get("/foo");

            String silence =
                    "timed out after 100 ms waiting for response headers; the request may have been received (see responseTimeout)";
            await().untilAsserted(() -> assertThat(events.seen)
                    .containsExactly(
                            "attemptFailed a GET /v2/keys/foo: " + silence,
                            "failedOver b GET /v2/keys/foo: http://a:2379: " + silence,
                            "endpointSuspected a GET /v2/keys/foo: " + silence,
                            "attemptFailed b GET /v2/keys/foo: cannot connect: scripted",
                            "failedOver a GET /v2/keys/foo: http://b:2379: cannot connect: scripted",
                            "endpointRecovered a GET /v2/keys/foo: it responded to GET /v2/keys/foo"));
            assertThat(events.durations.get(0).toMillis()).isEqualTo(100);
        }
    }

    @Test // F17
    void cancelledCall_isNoFailedAttempt() {
        transport.on("a", silence()).on("b", refuse());
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").listener(events).build()) {
            client.async().keys().get("/foo").cancel(true);
            assertThatThrownBy(() ->
                            client.withDeadline(ScriptedClients.SHORT).keys().set("/late", "x"))
                    .hasMessageContaining("deadline");

            await().until(() -> !events.seen.isEmpty());
            assertThat(events.seen).allMatch(event -> event.startsWith("attemptFailed a PUT /v2/keys/late"));
        }
    }

    @Test // E13
    void listenerThatBlocks_doesNotDelayCalls() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<String> thread = new CompletableFuture<>();
        ClientListener blocking = new ClientListener() {
            @Override
            public void attemptFailed(EndpointEvent event) {
                thread.complete(Thread.currentThread().getName());
                join(release);
            }
        };
        transport.on("a", refuse()).on("b", refuse());
        try (EtcdV2Client client = clientOf(transport, "a", "b")
                .listener(blocking)
                .callbackExecutor(threadsNamed("callbacks"))
                .build()) {
            for (int i = 0; i < 10; i++) {
                assertTakes(
                        0,
                        () -> assertThatThrownBy(() -> client.keys().get("/foo"))
                                .isInstanceOf(ClusterException.class));
                settle();
            }

            assertThat(join(thread)).isEqualTo("callbacks");
        } finally {
            release.complete(true);
        }
    }

    @Test // E9
    void log_hasStatesAndAttempts_withoutSecrets() {
        transport.on("a", refuse()).on("b", bar("set"));
        try (ClientLog log = new ClientLog(Level.FINE);
                EtcdV2Client client = clientOf(transport, "a", "b")
                        .credentials(new Credentials("root", "the-password"))
                        .build()) {
            client.keys().set("/foo", "the-value");

            assertThat(log.lines())
                    .anyMatch(line -> line.startsWith("FINE PUT /v2/keys/foo failed at http://a:2379 after"))
                    .contains(
                            "INFO routing calls to http://b:2379 instead of http://a:2379: cannot connect: scripted",
                            "FINE calls now try http://b:2379 first, because PUT /v2/keys/foo failed at"
                                    + " http://a:2379: cannot connect: scripted")
                    .noneMatch(line -> line.contains("the-password") || line.contains("the-value"));
        }
    }

    private static final class Events implements ClientListener {
        private final List<String> seen = new CopyOnWriteArrayList<>();
        private final List<Duration> durations = new CopyOnWriteArrayList<>();

        @Override
        public void attemptFailed(EndpointEvent event) {
            add("attemptFailed", event);
        }

        @Override
        public void failedOver(EndpointEvent event) {
            add("failedOver", event);
        }

        @Override
        public void endpointSuspected(EndpointEvent event) {
            add("endpointSuspected", event);
        }

        @Override
        public void endpointRecovered(EndpointEvent event) {
            add("endpointRecovered", event);
        }

        private void add(String what, EndpointEvent event) {
            durations.add(event.duration());
            seen.add(what + " " + event.endpoint().getHost() + " " + event.call() + ": " + event.reason());
        }
    }
}
