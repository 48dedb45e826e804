package dev.pinwheel.etcd.internal.v3.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a proxy's errors affect gets that are batched by default (K8.4). */
class BatchFailuresTest {
    private static final byte[] VERSION = {2 << 3 | 2, 5, '3', '.', '6', '.', '0'};

    private final FakeMember member = new FakeMember();
    private volatile Function<HttpRequest, Reaction> proxy = this::forward;
    private final FakeNetwork network = new FakeNetwork(_ -> request -> proxy.apply(request));

    @Test
    void slowInternalError_failsTheGetsWithoutASecondAttempt() {
        try (EtcdClient client = batchingClient()) {
            proxy = _ -> error(500, 400);
            Duration start = VirtualTime.elapsed();

            assertThat(failures(client)).hasSize(64).hasOnlyElementsOfType(InvalidResponseException.class);

            assertThat(VirtualTime.elapsed().minus(start)).isLessThan(Duration.ofMillis(410));
            assertThat(network.transport().sent()).anyMatch(BatchFailuresTest::isBatch);
        }
    }

    @ParameterizedTest
    @CsvSource({"500, 10", "403, 400"})
    void rejectedBatch_failsNoGet(int status, long millis) {
        try (EtcdClient client = batchingClient()) {
            proxy = request -> isBatch(request) ? error(status, millis) : forward(request);

            assertThat(failures(client)).isEmpty();

            assertThat(network.transport().sent()).anyMatch(BatchFailuresTest::isBatch);
        }
    }

    @ParameterizedTest // K8.3
    @ValueSource(ints = {404, 500, 503})
    void outageThatOutlastsTheNextCheck_onlyPausesBatching(int status) {
        assertBatchesAgainAfter(error(status, 400));
    }

    @Test // K8.3
    void proxyReportsAMissingRouteAsUnimplemented_onlyPausesBatching() {
        assertBatchesAgainAfter(new Reaction.Late(Duration.ofMillis(400), ScriptedTransport.grpcError(12, "")));
    }

    @Test // K8.3
    void etcdDeniesTheCheck_isNotAskedAgain() {
        AtomicInteger checks = new AtomicInteger();
        network.transport().withBatching();
        try (EtcdClient client = network.client("http://a:1").build()) {
            client.kv().get("first");
            proxy = request -> {
                if (!FakeMember.is(request, "Status")) {
                    return forward(request);
                }
                checks.incrementAndGet();
                return ScriptedTransport.grpcError(7, "etcdserver: permission denied");
            };

            for (int round = 0; round < 3; round++) {
                assertThat(failures(client)).isEmpty();
                VirtualTime.pass(Duration.ofMinutes(1));
            }

            assertThat(checks).hasValue(1);
        }
    }

    private void assertBatchesAgainAfter(Reaction duringOutage) {
        try (EtcdClient client = batchingClient()) {
            proxy = _ -> duringOutage;
            Duration end = VirtualTime.elapsed().plusSeconds(8);
            while (VirtualTime.elapsed().compareTo(end) < 0) {
                assertThat(failures(client)).hasSize(64);
            }
            proxy = this::forward;
            VirtualTime.pass(Duration.ofSeconds(20));
            int before = network.transport().sent().size();

            for (int round = 0; round < 6; round++) {
                succeedUnderLoad(client);
                network.transport().settle();
            }

            assertThat(network.transport().sent().stream().skip(before)).anyMatch(BatchFailuresTest::isBatch);
        }
    }

    /** Returns a client that has passed its check, but has not sent a batch yet. */
    private EtcdClient batchingClient() {
        network.transport().withBatching();
        EtcdClient client = network.client("http://a:1").build();
        client.kv().get("first");
        assertThat(failures(client)).isEmpty();
        network.transport().settle();
        succeedUnderLoad(client);
        assertThat(network.transport().sent()).noneMatch(BatchFailuresTest::isBatch);
        return client;
    }

    /** Runs gets whose responses queue up. Gets wait for each other only after the load has slowed some down. */
    private void succeedUnderLoad(EtcdClient client) {
        AtomicInteger queued = new AtomicInteger();
        proxy = request -> isBatch(request)
                ? error(403, 1) // FakeMember can't execute a batch.
                : new Reaction.Late(Duration.ofNanos(50_000L * queued.incrementAndGet()), forward(request));
        assertThat(failures(client)).isEmpty();
    }

    private Reaction forward(HttpRequest request) {
        return FakeMember.is(request, "Status")
                ? new Reaction.Grpc(member.message(VERSION), Headers.of("grpc-status", "0"))
                : member.apply(request);
    }

    private static Reaction error(int status, long millis) {
        return new Reaction.Late(Duration.ofMillis(millis), ScriptedTransport.text(status, "text/html", "error"));
    }

    private static boolean isBatch(HttpRequest request) {
        return request.headers().first("pinwheel-batch").isPresent();
    }

    /** Runs 64 concurrent gets, and returns their failures. */
    private static List<Throwable> failures(EtcdClient client) {
        List<CompletableFuture<Optional<Throwable>>> gets = IntStream.range(0, 64)
                .mapToObj(i -> client.async().kv().get("k" + i).handle((_, thrown) -> Optional.ofNullable(thrown)))
                .toList();
        return gets.stream().flatMap(get -> VirtualTime.join(get).stream()).toList();
    }
}
