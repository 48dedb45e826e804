package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lease.Session.State;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses etcd's metrics to check how many streams and requests a session with many keys needs. */
@Tag("real-etcd")
@Tag("slow")
class LargeSessionTest {
    private static final int KEYS = 10_000;
    private static final int THREADS = 20;

    @Test
    void tenThousandKeys_shareOneLeaseAndOneStream_andComeBack() throws IOException {
        List<State> states = new CopyOnWriteArrayList<>();
        try (RealEtcdCommand server = RealEtcdCommand.start(V3Clients.VERSION);
                EtcdClient etcd = V3Clients.of(server);
                Session session = etcd.leases().openSession(Duration.ofSeconds(60))) {
            session.onState(states::add);
            IntStream.range(0, THREADS)
                    .mapToObj(first -> etcd.async().call(_ -> register(session, first)))
                    .toList()
                    .forEach(CompletableFuture::join);
            long lease = onlyLeaseWithAllKeys(etcd);
            assertThat(metric(server.endpoints(), "etcd_debugging_mvcc_watch_stream_total"))
                    .isOne();
            long before = calls(server);
            long begin = System.nanoTime();

            etcd.leases().revoke(lease);

            await().atMost(Duration.ofMinutes(2)).until(() -> states.size() == 3);
            long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
            long requests = calls(server) - before;
            System.out.printf(
                    "LargeSessionTest: %d keys are back after %d requests and %d ms%n", KEYS, requests, millis);
            assertThat(states).containsExactly(State.ALIVE, State.LOST, State.ALIVE);
            assertThat(onlyLeaseWithAllKeys(etcd)).isNotEqualTo(lease);
            assertThat(metric(server.endpoints(), "etcd_debugging_mvcc_watch_stream_total"))
                    .isOne();
            assertThat(requests).isLessThan(KEYS / 10);
        }
    }

    @ParameterizedTest
    @CsvSource({"32768, 1000000", "1000000, 32768"})
    void batchAboveARequestLimit_isSplitIntoSmallerBatches(int limitOfEtcd, int limitOfProxy) throws IOException {
        int keys = 500;
        List<State> states = new CopyOnWriteArrayList<>();
        try (RealEtcd server = RealEtcd.startVersion(V3Clients.VERSION, 1, "--max-request-bytes=" + limitOfEtcd);
                GrpcProxy proxy = GrpcProxy.start(endpoints(server), "--max-send-bytes=" + limitOfProxy);
                EtcdClient etcd = V3Clients.builder()
                        .endpoints(proxy.endpoint().toString())
                        .build();
                Session session = etcd.leases().openSession(Duration.ofSeconds(60))) {
            session.onState(states::add);
            IntStream.range(0, keys).forEach(i -> session.register(Put.of("k".repeat(100) + i, "v")));
            long before = transactions(server);

            etcd.leases().revoke(etcd.leases().list().get(0));

            await().atMost(Duration.ofSeconds(30)).until(() -> states.size() == 3);
            assertThat(transactions(server) - before).isLessThan(keys / 5);
            assertThat(etcd.kv().get(Get.prefix("k")).entries()).hasSize(keys);
        }
    }

    private static boolean register(Session session, int first) {
        for (int i = first; i < KEYS; i += THREADS) {
            session.register(Put.of("services/" + i, "10.0.0.7:8080"));
        }
        return true;
    }

    private static long onlyLeaseWithAllKeys(EtcdClient etcd) {
        List<Long> leases = etcd.leases().list();
        assertThat(leases).hasSize(1);
        assertThat(etcd.leases().timeToLive(leases.get(0)).keys().size()).isEqualTo(KEYS);
        return leases.get(0);
    }

    private static List<URI> endpoints(RealEtcd server) {
        return server.members().stream().map(RealEtcd.Member::endpoint).toList();
    }

    private static long transactions(RealEtcd server) throws IOException {
        return metric(endpoints(server), "grpc_server_started_total{grpc_method=\"Txn\"");
    }

    private static long calls(RealEtcdCommand server) throws IOException {
        return metric(server.endpoints(), "grpc_server_started_total");
    }

    private static long metric(List<URI> members, String name) throws IOException {
        try (InputStream page = members.get(0).resolve("/metrics").toURL().openStream()) {
            return (long) new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }
}
