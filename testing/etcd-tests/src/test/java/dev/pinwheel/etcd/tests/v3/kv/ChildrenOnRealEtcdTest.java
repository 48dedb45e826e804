package dev.pinwheel.etcd.tests.v3.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests {@code Kv.children} against real etcd, and measures its cost using the server's metrics (K5.1). */
@Tag("real-etcd")
class ChildrenOnRealEtcdTest {

    private record Cost(double seconds, double bytes, double requests) {
        @Override
        public String toString() {
            return "%.0f ms of CPU, %.0f kB, %.0f requests".formatted(seconds * 1000, bytes / 1000, requests);
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("slow")
    void serverWithSmallTransactions_listsAllNames(String version) {
        try (RealEtcd server = RealEtcd.startVersion(version, 1, "--max-txn-ops=20");
                EtcdClient etcd = connect(server)) {
            List<String> names = new ArrayList<>(writeTree(etcd.kv(), "p/", 200, 5));
            Stream.of("p/", "p/x", "p/x-b", "p/x/y", "p0")
                    .forEach(key -> etcd.kv().put(key, ""));
            names.addAll(List.of("x", "x-b"));

            assertThat(etcd.kv().children("p/")).isEqualTo(names);
            assertThat(etcd.kv().children("")).containsExactly("p", "p0");
        }
    }

    @Test
    @Tag("full")
    @Timeout(900)
    void largeTrees_costLessThanOtherWays() throws IOException {
        try (RealEtcd server = RealEtcd.startVersion(V3Clients.VERSION, 1);
                EtcdClient etcd = connect(server)) {
            Kv kv = etcd.kv();
            List<Cost> costs = new ArrayList<>();
            for (int[] shape : new int[][] {{10, 200}, {10, 20_000}, {1000, 200}, {100_000, 1}}) {
                String prefix = shape[0] + "x" + shape[1] + "/";
                List<String> names = writeTree(kv, prefix, shape[0], shape[1]);
                Cost children = cost(server, names, 10, () -> kv.children(prefix));
                costs.add(children);
                System.out.println(prefix + " children: " + children);
                System.out.println(prefix + " scan: " + cost(server, names, 3, () -> byScan(kv, prefix)));
                if (names.size() <= 1000) {
                    int runs = names.size() <= 10 ? 10 : 1;
                    System.out.println(prefix + " skips: " + cost(server, names, runs, () -> bySkips(kv, prefix)));
                }
            }

            assertThat(costs.get(1).bytes()).isLessThan(1.2 * costs.get(0).bytes());
        }
    }

    private static EtcdClient connect(RealEtcd server) {
        return V3Clients.builder().endpoints(server.endpoints()).build();
    }

    private static List<String> writeTree(Kv kv, String prefix, int children, int keysOfEach) {
        Random random = new Random(1);
        List<String> names = Stream.generate(() -> new UUID(random.nextLong(), random.nextLong()).toString())
                .limit(children)
                .sorted()
                .toList();
        kv.putAll(names.stream()
                .flatMap(name -> IntStream.range(0, keysOfEach).mapToObj(i -> Put.of(prefix + name + "/" + i, "1")))
                .toList());
        return names;
    }

    private static List<String> byScan(Kv kv, String prefix) {
        return kv.scan(Get.prefix(prefix).keysOnly()).stream()
                .map(ChildrenOnRealEtcdTest::nameOf)
                .distinct()
                .toList();
    }

    /** Lists the children with one request each, by skipping to the first key after each subtree. */
    private static List<String> bySkips(Kv kv, String prefix) {
        List<String> names = new ArrayList<>();
        Get rest = Get.range(KeyRange.prefix(prefix)).keysOnly().limit(1);
        for (Optional<KeyValue> next = kv.get(rest).first(); next.isPresent(); ) {
            String name = nameOf(next.get());
            names.add(name);
            next = kv.get(rest.after(prefix + name + "0")).first();
        }
        return names;
    }

    private static String nameOf(KeyValue entry) {
        return entry.key().split("/", -1)[1];
    }

    private static Cost cost(RealEtcd server, List<String> names, int runs, Supplier<List<String>> listing)
            throws IOException {
        Cost before = used(server);
        for (int i = 0; i < runs; i++) {
            assertThat(listing.get().equals(names)).isTrue();
        }
        Cost after = used(server);
        return new Cost(
                (after.seconds - before.seconds) / runs,
                (after.bytes - before.bytes) / runs,
                (after.requests - before.requests) / runs);
    }

    private static Cost used(RealEtcd server) throws IOException {
        try (InputStream body =
                URI.create(server.endpoints()[0] + "/metrics").toURL().openStream()) {
            List<String> lines = new String(body.readAllBytes(), UTF_8).lines().toList();
            return new Cost(
                    sum(lines, "process_cpu_seconds_total"),
                    sum(lines, "etcd_network_client_grpc_"),
                    sum(lines, "grpc_server_started_total"));
        }
    }

    private static double sum(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
