package dev.pinwheel.etcd.tests.v3.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.AsyncKv;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the v3 key-value API against real etcd, on every transport that supports gRPC. */
@Tag("real-etcd")
class KvOnRealEtcdTest {
    @AutoClose
    private static RealEtcdCommand open;

    @AutoClose
    private static RealEtcdCommand secured;

    @BeforeAll
    static void start() {
        open = RealEtcdCommand.start(V3Clients.VERSION);
        secured = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
    }

    static Stream<String> transports() {
        return ServiceLoader.load(TransportFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(factory -> factory.capabilities().contains(Capability.GRPC))
                .map(TransportFactory::name)
                .filter(V3Clients.TRANSPORTS::contains);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void conditionalWrites_returnWhetherTheyWrote(String transport) {
        try (EtcdClient client = client(transport, open)) {
            Kv kv = client.withNamespace(transport + "/conditional/").kv();
            assertThat(kv.putIfAbsent("a", "1")).isTrue();
            assertThat(kv.putIfAbsent("a", "2")).isFalse();
            KeyValue first = kv.get("a").orElseThrow();
            assertThat(kv.putIfUnchanged(first, "3")).isTrue();
            assertThat(kv.putIfUnchanged(first, "4")).isFalse();
            assertThat(kv.deleteIfUnchanged(first)).isFalse();
            assertThat(kv.deleteIfUnchanged(kv.get("a").orElseThrow())).isTrue();
            assertThat(kv.get("a")).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void transact_byManyThreads_losesNoUpdate(String transport) {
        try (EtcdClient client = client(transport, open)) {
            Kv kv = client.withNamespace(transport + "/transact/").kv();
            CompletableFuture<?>[] threads = IntStream.range(0, 4)
                    .mapToObj(i -> client.async().call(_ -> {
                        IntStream.range(0, 20).forEach(_ -> visit(kv));
                        return i;
                    }))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(threads).join();
            assertThat(kv.get("visits").map(KeyValue::value)).contains("80");
        }
    }

    private static void visit(Kv kv) {
        kv.transact(tx -> tx.put(
                "visits",
                ""
                        + (tx.get("visits")
                                        .map(KeyValue::value)
                                        .map(Integer::parseInt)
                                        .orElse(0)
                                + 1)));
    }

    @ParameterizedTest // K5, K6
    @MethodSource("transports")
    void scan_inANamespace_readsAllEntries(String transport) {
        try (EtcdClient client = client(transport, open)) {
            client.kv().put(transport + "/scan0", "outside");
            Kv kv = client.withNamespace(transport + "/scan/").kv();
            Bytes value = Bytes.of(new byte[2000]);
            kv.putAll(IntStream.range(0, 1500)
                    .mapToObj(i -> Put.of("key" + i, value))
                    .toList());
            kv.put(Put.of(Bytes.of(new byte[] {(byte) 0xff}), value));

            var scan = kv.scan(Get.range(KeyRange.all()));
            assertThat(kv.delete(Delete.range(KeyRange.all())).deleted()).isEqualTo(1501);

            assertThat(scan)
                    .extracting(KeyValue::keyBytes)
                    .doesNotHaveDuplicates()
                    .isSorted()
                    .hasSize(1501);
            assertThat(client.kv().get(transport + "/scan0")).isPresent();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void commit_inANamespace_coversConditionsAndBranches(String transport) {
        try (EtcdClient client = client(transport, open)) {
            AsyncKv kv = client.withNamespace(transport + "/commit/").async().kv();
            Txn txn = Txn.when(Condition.missing(KeyRange.all()))
                    .then(Put.of("a", "1"), Get.key("a"))
                    .otherwise(Get.prefix("a"));
            List<Txn.Result> results =
                    List.of(kv.commit(txn).join(), kv.commit(txn).join());
            assertThat(results).extracting(Txn.Result::succeeded).containsExactly(true, false);
            assertThat(results.get(0).get(1).first().orElseThrow().key()).isEqualTo("a");
            assertThat(results.get(1).get(0).first().orElseThrow().value()).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void putThatKeepsTheValue_changesOnlyTheLease(String transport) {
        try (EtcdClient client = client(transport, open)) {
            AsyncKv kv = client.withNamespace(transport + "/lease/").async().kv();
            kv.put("a", "1").join();
            kv.put(Put.keepValue("a").withTtl(Duration.ofMinutes(1))).join();
            KeyValue leased = kv.get("a").join().orElseThrow();
            assertThat(leased.value()).isEqualTo("1");
            assertThat(leased.leaseId()).isNotZero();

            kv.put(Put.keepValue("a")).join();
            assertThat(kv.get("a").join().orElseThrow().leaseId()).isZero();
            assertRefused(() -> client.kv().put(Put.keepValue("missing")), Reason.NOT_FOUND, "key not found");
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void refusals_nameCauseAndFix(String transport) {
        try (EtcdClient client = client(transport, open)) {
            Kv kv = client.kv();
            Bytes large = Bytes.of(new byte[1_700_000]);
            assertRefused(() -> kv.put("large", large), Reason.TOO_LARGE, "raise etcd's --max-request-bytes");
            Bytes larger = Bytes.of(new byte[5_000_000]);
            assertRefused(() -> kv.put("large", larger), Reason.TOO_LARGE, "raise etcd's --max-request-bytes");
            assertRefused(() -> kv.put(Put.of("a", "1").withLease(4711)), Reason.LEASE_NOT_FOUND, "lease not found");
        }
        try (EtcdClient guest = client(transport, secured)) {
            assertRefused(() -> guest.kv().put("a", "1"), Reason.PERMISSION_DENIED, "Set credentials(user, password)");
        }
    }

    @Test
    void putWithALostLease_saysWhenAndWhyItWasLost() {
        try (EtcdClient client = client(V3Clients.TRANSPORT, open);
                Lease lease = client.leases().grant(V3Clients.SHORT_TTL)) {
            CompletableFuture<Void> lost = new CompletableFuture<>();
            lease.onLost(() -> lost.complete(null));
            client.leases().revoke(lease.id());
            lost.join();

            Put put = Put.of("a", "1").withLease(lease);
            String reason = "was lost: this client revoked it (20";
            assertRefused(() -> client.kv().put(put), Reason.LEASE_NOT_FOUND, reason);
            assertThat(client.async().kv().put(put))
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withMessageContaining(reason);
        }
    }

    @ParameterizedTest // K4
    @MethodSource("transports")
    void login_needsTheRightPassword(String transport) {
        String endpoint = secured.endpoints().get(0).toString();
        EtcdClient.Builder builder = V3Clients.builder().transport(transport).endpoints(endpoint);
        try (EtcdClient root = builder.credentials("root", "root").build()) {
            root.kv().put("a", "1");
            assertThat(root.async().kv().get("a").join().map(KeyValue::value)).contains("1");
        }
        try (EtcdClient wrong = builder.credentials("root", "wrong").build()) {
            assertRefused(() -> wrong.kv().put("a", "1"), Reason.WRONG_PASSWORD, "Check credentials(user, password)");
        }
    }

    @Test // K4.6
    void changedPassword_comesFromTheSupplier() {
        AtomicReference<String> password = new AtomicReference<>("first");
        EtcdClient.Builder builder = V3Clients.builder().transport("jdk").endpoints(secured.endpoints());
        try (EtcdClient root = builder.credentials("root", "root").build();
                EtcdClient app = builder.credentialsFrom(() -> new Credentials("rotated", password.get()))
                        .build()) {
            root.auth().users().add("rotated", "first");
            root.auth().users().grant("rotated", "root");
            try (Lock lock = app.locks().acquire("rotated/lock")) {
                password.set("second");
                root.auth().users().changePassword("rotated", "second");
                app.kv().put("rotated/key", "1");
                assertThat(lock.isHeld()).isTrue();
            }

            root.auth().users().changePassword("rotated", "third");
            assertRefused(() -> app.kv().put("rotated/key", "2"), Reason.WRONG_PASSWORD, "credentialsFrom");
            password.set("third");
            app.kv().put("rotated/key", "3");
        }
    }

    private static void assertRefused(ThrowingCallable call, Reason reason, String fix) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason))
                .hasMessageContaining(fix);
    }

    private static EtcdClient client(String transport, RealEtcdCommand etcd) {
        return V3Clients.builder()
                .transport(transport)
                .endpoints(etcd.endpoints())
                .build();
    }
}
