package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.abc;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class FailoverTest {
    private final ScriptedTransport transport = new ScriptedTransport();

    @Test // F4
    void refusal_endsTheCall() {
        transport.on(
                "a", etcd(404, "{\"errorCode\":100,\"message\":\"Key not found\",\"cause\":\"/foo\",\"index\":7}"));
        try (EtcdV2Client client = abc(transport)) {
            KeysException refusal = catchThrowableOfType(
                    KeysException.class, () -> client.keys().get("/foo"));

            assertThat(refusal.code()).isEqualTo(ErrorCode.KEY_NOT_FOUND);
            assertThat(refusal.isKeyNotFound()).isTrue();
            assertThat(refusal.index()).isEqualTo(7);
            assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(refusal)
                    .hasMessage("GET /v2/keys/foo was rejected: Key not found: /foo (code 100, index 7, from"
                            + " http://a:2379)");
            assertThat(transport.hosts()).containsExactly("a");
        }
    }

    @Test // F7
    void laterCalls_startWithTheEndpointThatAnswered() {
        transport.on("a", refuse()).on("b", bar("get"));
        try (EtcdV2Client client = abc(transport)) {
            assertThat(client.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379"));
            client.keys().get("/foo");

            assertThat(transport.hosts()).containsExactly("a", "b", "b");
            assertThat(client.endpoints().get(0)).isEqualTo(URI.create("http://b:2379"));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writes") // F5
    void writeThatWasNotSent_triesNextEndpoint(String name, Consumer<KeysApi> write) {
        transport
                .on("a", refuse())
                .on("b", bar("set"))
                .onPath("b", "/v2/keys/queue", bar("create", "/queue/00000000000000000007"));
        try (EtcdV2Client client = abc(transport)) {
            write.accept(client.keys());

            assertThat(transport.hosts()).containsExactly("a", "b");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writes") // F6
    void write_isNotRepeated_onceItMayHaveBeenReceived(String name, Consumer<KeysApi> write) {
        for (Map.Entry<String, Reaction> fault : Map.of("reset", reset(), "500", etcd(500, "{}"), "503", etcd(503, ""))
                .entrySet()) {
            ScriptedTransport faulty =
                    new ScriptedTransport().on("a", fault.getValue()).on("b", bar("set"));
            try (EtcdV2Client client = abc(faulty)) {
                ClusterException stopped =
                        catchThrowableOfType(ClusterException.class, () -> write.accept(client.keys()));

                assertThat(faulty.hosts()).as(fault.getKey()).containsExactly("a");
                assertThat(stopped.outcome()).as(fault.getKey()).isEqualTo(Outcome.UNKNOWN);
                assertThat(stopped)
                        .hasMessageContaining(
                                "was not retried, because etcd may have received it (1 of 3 endpoints tried");
                assertThat(client.endpoints().get(0)).as("F5: the pin moves on").isEqualTo(URI.create("http://b:2379"));
            }
        }
    }

    static Stream<Arguments> writes() {
        return Stream.of(
                write("set", keys -> keys.set("/foo", "bar")),
                write("create", keys -> keys.create("/foo", "bar")),
                write("update", keys -> keys.update("/foo", "bar")),
                write("compareAndSwap", keys -> keys.set("/foo", "bar", SetOptions.prevValue("old"))),
                write("delete", keys -> keys.delete("/foo")),
                write("compareAndDelete", keys -> keys.delete("/foo", DeleteOptions.prevIndex(3))),
                write("createInOrder", keys -> keys.createInOrder("/queue", "job")));
    }

    private static Arguments write(String name, Consumer<KeysApi> write) {
        return Arguments.of(name, write);
    }

    @Test // F6
    void unconditionalSet_isRepeated_ifAllowed() {
        transport.on("a", reset()).on("b", bar("set"));
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").repeatUnconditionalSets().build()) {
            assertThat(client.keys().set("/foo", "bar").endpoint()).isEqualTo(URI.create("http://b:2379"));
        }
    }

    @Test // E5
    void repeatedSetThatIsRefused_isInDoubt() {
        transport
                .on("a", reset())
                .on("b", etcd(403, "{\"errorCode\":102,\"message\":\"Not a file\",\"cause\":\"/foo\"}"));
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").repeatUnconditionalSets().build()) {
            assertThatThrownBy(() -> client.keys().set("/foo", "bar"))
                    .isInstanceOfSatisfying(
                            ClusterException.class,
                            inDoubt -> assertThat(inDoubt.outcome()).isEqualTo(Outcome.UNKNOWN));
        }
    }

    @Test // F6
    void conditionalSet_isNeverRepeated() {
        transport.on("a", reset()).on("b", bar("set"));
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").repeatUnconditionalSets().build()) {
            assertThatThrownBy(() -> client.keys().set("/foo", "bar", SetOptions.prevExist(PrevExist.YES)))
                    .isInstanceOf(ClusterException.class);
            assertThat(transport.hosts()).containsExactly("a");
        }
    }

    @Test // F8
    void exception_numbersEveryFailure() {
        transport
                .on("a", refuse())
                .on("b", reset())
                .on(
                        "c",
                        etcd(
                                500,
                                "{\"errorCode\":300,\"message\":\"Raft Internal Error\",\"cause\":\"etcdserver:"
                                        + " request timed out\",\"index\":0}"));
        try (EtcdV2Client client = abc(transport)) {
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.keys().get("/foo"));

            assertThat(failed).hasMessage("""
                GET /v2/keys/foo failed (3 of 3 endpoints tried)
                  1. http://a:2379  cannot connect: scripted
                  2. http://b:2379  the connection was lost before the response was complete. If the server is a load balancer or a tunnel, check that an etcd member is running behind it. If it expects TLS on this port, use https://b:2379
                  3. http://c:2379  500: Raft Internal Error: etcdserver: request timed out (code 300)\
                """);
            assertThat(failed.failures().get(2))
                    .isInstanceOfSatisfying(EndpointFailure.ServerFailure.class, failure -> {
                        assertThat(failure.status()).isEqualTo(500);
                    });
            assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test // F8
    void writeThatWasNeverSent_isNotApplied() {
        try (EtcdV2Client client = abc(transport)) {
            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> client.keys().set("/foo", "bar"));

            assertThat(failed)
                    .hasMessageStartingWith("PUT /v2/keys/foo failed (3 of 3 endpoints tried, outcome NOT_APPLIED)");
            assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test // F8
    void exception_hasTheCallersStackTrace() {
        try (EtcdV2Client client = abc(transport)) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .satisfies(thrown -> assertThat(thrown.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals(FailoverTest.class.getName())));
        }
    }

    @Test // F11
    void readWithoutResponse_triesNextEndpoint() {
        transport.on("a", silence()).on("b", bar("get"));
        try (EtcdV2Client client = shortOfTime()) {
            assertTakes(
                    100, () -> assertThat(client.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379")));
        }
    }

    @Test // F11
    void writeWithoutResponse_hasUnknownOutcome() {
        transport.on("a", silence()).on("b", bar("set"));
        try (EtcdV2Client client = shortOfTime()) {
            ClusterException stopped = catchThrowableOfType(
                    ClusterException.class, () -> client.keys().set("/foo", "bar"));

            assertThat(stopped.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(stopped)
                    .hasMessageContaining(
                            "1. http://a:2379  timed out after 100 ms waiting for response headers; the request may have been received (see responseTimeout)");
        }
    }

    @Test // F11
    void writeWithoutConnection_triesNextEndpoint() {
        transport.on("a", silenceWhileConnecting()).on("b", bar("set"));
        try (EtcdV2Client client = shortOfTime()) {
            assertTakes(
                    100,
                    () -> assertThat(client.keys().set("/foo", "bar").endpoint())
                            .isEqualTo(URI.create("http://b:2379")));
        }
    }

    @Test // F11
    void noResponseYet_timeoutIsLonger() {
        transport.on("a", silence()).on("b", bar("get"));
        Duration timeout = Duration.ofMillis(100);
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").responseTimeout(timeout).build()) {
            CompletableFuture<KeysResponse> first = client.async().keys().get("/foo");
            pass(Duration.ofSeconds(1));
            assertThat(first).isNotDone();

            client.health(URI.create("http://" + ScriptedTransport.WARM_UP));

            // The normal 100 ms timeout starts once the client has received its first response from any host.
            assertTakes(100, () -> assertThat(join(first).endpoint()).isEqualTo(URI.create("http://b:2379")));
        }
    }

    @Test // F11
    void zeroResponseTimeout_waitsWithoutLimit() {
        transport.on("a", silence());
        try (EtcdV2Client client =
                clientOf(transport, "a").responseTimeout(Duration.ZERO).build()) {
            assertTakes(
                    300,
                    () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(300))
                                    .keys()
                                    .get("/foo"))
                            .hasMessageContaining("exceeded its 300 ms deadline"));
        }
    }

    @Test // F14
    void silentEndpoint_isTriedLast() {
        transport.on("a", silence()).on("b", bar("get"), refuse()).on("c", bar("get"), refuse());
        try (EtcdV2Client client = shortOfTime()) {
            client.keys().get("/foo");
            assertThat(client.endpoints())
                    .containsExactly(
                            URI.create("http://b:2379"), URI.create("http://c:2379"), URI.create("http://a:2379"));
            client.keys().get("/foo");
            assertThat(client.endpoints())
                    .as("though a would come before b")
                    .containsExactly(
                            URI.create("http://c:2379"), URI.create("http://b:2379"), URI.create("http://a:2379"));
        }
    }

    @Test // F7
    void setEndpoints_ignoresResultsOfEarlierCalls() {
        transport.on("a", silence()).on("b", bar("get")).on("d", bar("get"));
        try (EtcdV2Client client = shortOfTime()) {
            CompletableFuture<KeysResponse> call =
                    inBackground(() -> client.keys().get("/foo"));
            assertThat(transport.hosts()).containsExactly("a");

            client.setEndpoints("http://d:2379", "http://b:2379");
            join(call);

            assertThat(transport.hosts()).containsExactly("a", "b");
            assertThat(client.endpoints().get(0)).isEqualTo(URI.create("http://d:2379"));
        }
    }

    @Test // F1
    void setEndpointsWithAnUnusableOne_changesNothing() {
        try (EtcdV2Client client = abc(transport)) {
            assertThatThrownBy(() -> client.setEndpoints("http://d:2379", "ftp://e:2379"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("ftp://e:2379");
            assertThat(client.endpoints()).hasSize(3).contains(URI.create("http://a:2379"));
        }
    }

    private EtcdV2Client shortOfTime() {
        return warm(clientOf(transport, "a", "b", "c").responseTimeout(ScriptedClients.SHORT));
    }
}
