package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.await;
import static dev.pinwheel.etcd.internal.client.VirtualTime.elapsed;
import static dev.pinwheel.etcd.internal.client.VirtualTime.inBackground;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static dev.pinwheel.etcd.internal.client.VirtualTime.settle;
import static dev.pinwheel.etcd.internal.client.VirtualTime.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.CallerRunsTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests calls that queue because {@code maxConcurrentCalls} has been reached. Covers both a transport with its own
 * threads and one that runs on the caller's thread.
 */
class ManyCallsTest {
    private static final URI A = URI.create("http://a:2379");

    private final ScriptedTransport script = new ScriptedTransport();

    private EtcdV2Client.Builder oneAtATime(boolean callerRuns, String... hosts) {
        TransportFactory transport = callerRuns ? new CallerRunsTransport(script) : script;
        return clientOf(transport, hosts).maxConcurrentCalls(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyCalls_allGetTheirResponse(boolean callerRuns) {
        script.on("a", bar("get"));
        try (EtcdV2Client client = oneAtATime(callerRuns, "a").build()) {
            List<CompletableFuture<KeysResponse>> blocking = IntStream.range(0, 100)
                    .mapToObj(_ ->
                            CompletableFuture.supplyAsync(() -> client.keys().get("/foo"), VirtualTime::start))
                    .toList();
            List<CompletableFuture<KeysResponse>> futures = IntStream.range(0, 100)
                    .mapToObj(_ -> client.async().keys().get("/foo"))
                    .toList();

            for (CompletableFuture<KeysResponse> call : blocking) {
                assertThat(join(call).node().value()).isEqualTo("bar");
            }
            for (CompletableFuture<KeysResponse> call : futures) {
                assertThat(join(call).node().value()).isEqualTo("bar");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true}) // F11
    void responseTimeout_startsWithThePermit(boolean callerRuns) {
        script.on("a", silence()).on("b", bar("get"));
        Duration timeout = Duration.ofMillis(500);
        try (EtcdV2Client client = warm(oneAtATime(callerRuns, "a", "b").responseTimeout(timeout))) {
            CompletableFuture<KeysResponse> first =
                    inBackground(() -> client.keys().get("/foo"));

            KeysResponse second = client.keys().get("/foo");

            assertThat(second.endpoint().getHost()).as("the ring as it is then").isEqualTo("b");
            assertThat(elapsed()).isEqualTo(timeout);
            assertThat(join(first).endpoint().getHost()).isEqualTo("b");
            assertThat(script.hosts()).containsExactly("a", "b", "b");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true}) // F12
    void deadlineWhileWaitingForAPermit_nothingIsSent(boolean callerRuns) {
        script.on("a", silence());
        try (EtcdV2Client client = oneAtATime(callerRuns, "a", "b").build()) {
            CompletableFuture<KeysResponse> first = client.async().keys().get("/foo");
            EtcdV2Client hurried = client.withDeadline(Duration.ofMillis(100));

            Throwable blocking = catchThrowable(() -> hurried.keys().set("/foo", "bar"));
            assertThat(client.endpoints().get(0)).as("no news of a").isEqualTo(A);
            Throwable future = catchThrowable(() -> join(hurried.async().keys().set("/foo", "bar")));

            for (Throwable late : List.of(blocking, future.getCause())) {
                assertThat(late)
                        .isInstanceOfSatisfying(
                                DeadlineExceededException.class,
                                exceeded -> assertThat(exceeded.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                        .hasMessage(
                                "PUT /v2/keys/foo exceeded its 100 ms deadline. It was not sent because it was still waiting"
                                        + " behind other calls on this client (see maxConcurrentCalls)");
            }
            settle();
            assertThat(first).isNotDone();
            assertThat(script.hosts()).containsExactly("a");
            assertThat(script.executed()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true}) // E1
    void interrupt_endsTheWaitForAPermit(boolean callerRuns) {
        script.on("a", silence());
        try (EtcdV2Client client = oneAtATime(callerRuns, "a").build()) {
            CompletableFuture<KeysResponse> first = client.async().keys().get("/foo");
            Thread.currentThread().interrupt();
            Throwable before = catchThrowable(() -> client.keys().get("/foo"));
            assertThat(Thread.interrupted()).isTrue();
            CompletableFuture<Throwable> second =
                    inBackground(() -> catchThrowable(() -> client.keys().get("/foo")));
            CompletableFuture<Boolean> keepsFlag = new CompletableFuture<>();
            Thread third = start(() -> {
                assertThatThrownBy(() -> client.keys().set("/foo", "bar"))
                        .isInstanceOf(CallCancelledException.class)
                        .hasMessageContaining(
                                "its thread was interrupted. It was not sent because it was still waiting behind other calls");
                keepsFlag.complete(Thread.interrupted());
            });
            settle();
            third.interrupt();

            assertThat(join(keepsFlag)).isTrue();
            assertThat(before).isInstanceOf(CallCancelledException.class);
            settle();
            assertThat(second).isNotDone();
            first.cancel(true);
            await().until(() -> script.sent().size() == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true}) // TC6
    void cancelledFuture_stopsWaitingForAPermit(boolean callerRuns) {
        script.on("a", silence(), bar("get", "/third"));
        try (EtcdV2Client client = oneAtATime(callerRuns, "a").build()) {
            CompletableFuture<KeysResponse> first = client.async().keys().get("/foo");
            CompletableFuture<KeysResponse> second = client.async().keys().get("/second");
            CompletableFuture<KeysResponse> third = client.async().keys().get("/third");

            second.cancel(true);
            first.cancel(true);

            assertThat(join(third).node().value()).isEqualTo("bar");
            assertThat(script.count("a", "/v2/keys/second")).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void close_endsWaitingCalls(boolean callerRuns) {
        script.on("a", silence());
        EtcdV2Client client = oneAtATime(callerRuns, "a").build();
        CompletableFuture<KeysResponse> first = client.async().keys().get("/foo");
        List<CompletableFuture<KeysResponse>> inLine = IntStream.range(0, 5_000)
                .mapToObj(_ -> client.async().keys().get("/foo"))
                .toList();
        CompletableFuture<Throwable> blocking =
                inBackground(() -> catchThrowable(() -> client.keys().get("/foo")));

        client.close();

        assertThatThrownBy(() -> join(first, Duration.ofSeconds(10))).isInstanceOf(CompletionException.class);
        for (CompletableFuture<KeysResponse> each : inLine) {
            assertThatThrownBy(() -> join(each))
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(CallCancelledException.class)
                    .hasMessageContaining("the client was closed");
        }
        assertThat(join(blocking)).isInstanceOf(CallCancelledException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1})
    void limitBelowOne_isRefused(int calls) {
        assertThatThrownBy(() -> EtcdV2Client.builder().maxConcurrentCalls(calls))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("maxConcurrentCalls must be positive: " + calls + ". The default is 256");
    }
}
