package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.lease.Lease;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Lock;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the features that applications need when migrating from jetcd, including the examples in the guides. */
@Tag("real-etcd")
@Tag("more-etcd")
class FromJetcdOnRealEtcdTest {
    @AutoClose
    private static RealEtcd server;

    @AutoClose
    private final EtcdClient etcd =
            V3Clients.builder().endpoints(server.endpoints()).build();

    @BeforeAll
    static void start() {
        server = RealEtcd.startVersion(V3Clients.VERSION, 1);
    }

    @Test
    void close_ofClientWithNamespace_revokesItsLease() {
        EtcdClient shop = V3Clients.builder()
                .endpoints(server.endpoints())
                .namespace("shop/")
                .build();
        try (Lease lease = shop.leases().grant(Duration.ofMinutes(1))) {
            shop.kv().put(Put.of("job", "me").withLease(lease));
            shop.withNamespace("eu/").async().kv().put("color", "blue").join();
            shop.withNamespace("eu/").close();
            assertThat(keysBelow("shop/")).hasSize(2).contains("shop/eu/color");

            shop.close();

            assertThat(lease.isAlive()).isFalse();
            assertThat(keysBelow("shop/")).containsExactly("shop/eu/color");
        }
    }

    @Test
    void httpEndpoint_withTls_isRejectedUnlessAllowed() throws Exception {
        EtcdClient.Builder builder =
                V3Clients.builder().tls(Tls.of(SSLContext.getDefault())).endpoints(server.endpoints());

        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(server.endpoints()[0], "clear text", "allowHttpEndpoints()");
        try (EtcdClient allowed = builder.allowHttpEndpoints().build()) {
            allowed.kv().put("in clear text", "1");
        }
        assertThat(etcd.kv().get("in clear text")).isPresent();
    }

    @Test
    void transactionOfLists_appliesEachBranch() {
        assertThat(reserveSeats()).isTrue();
        assertThat(keysBelow("seats/")).containsExactly("seats/1", "seats/2");
        assertThat(reserveSeats()).isFalse();

        Txn read = Txn.when(List.of(Condition.missing("seats/1"))).otherwise(List.of(Get.key("seats/2")));
        assertThat(etcd.kv().commit(read).get(0).first().map(KeyValue::value)).contains("ann");
    }

    private boolean reserveSeats() {
        // lists begins
        List<Condition> conditions = new ArrayList<>();
        List<Operation> writes = new ArrayList<>();
        for (String seat : List.of("seats/1", "seats/2")) {
            conditions.add(Condition.missing(seat));
            writes.add(Put.of(seat, "ann"));
        }
        boolean isReserved = etcd.kv().commit(Txn.when(conditions).then(writes)).succeeded();
        // lists ends
        return isReserved;
    }

    @Test
    void keyOnLeaseOfSession_isNotWrittenAgain_andEndsWithIt() {
        Session session = etcd.leases().openSession(V3Clients.SHORT_TTL);
        session.register(Put.of("owners/registered", "1"));
        long first = session.leaseId().orElseThrow();
        assertThat(own(session)).isTrue();
        assertThat(etcd.kv().get("owners/sports").map(KeyValue::leaseId)).contains(first);

        etcd.leases().revoke(first);
        await().until(() -> keysBelow("owners/"), List.of("owners/registered")::equals);

        assertThat(session.leaseId().orElseThrow()).isNotEqualTo(first);
        assertThat(own(session)).isTrue();
        session.close();
        assertThat(session.leaseId()).isEmpty();
        assertThat(keysBelow("owners/")).isEmpty();
    }

    private boolean own(Session session) {
        // lease id begins
        long lease = session.leaseId().orElseThrow(() -> new IllegalStateException("the session has no lease now"));
        Put put = Put.of("owners/sports", "broker 7").withLease(lease);
        Txn ifFree = Txn.when(Condition.missing("owners/sports")).then(put);
        boolean isOwner = etcd.kv().commit(ifFree).succeeded();
        // lease id ends
        return isOwner;
    }

    @Test
    void watchLoop_dropsTheCacheAtAGap_andGoesOn() {
        Map<String, String> cache = new ConcurrentHashMap<>(Map.of("a/unchanged", "1"));
        WatchPosition start = etcd.kv().get(Get.key("a/1")).position();
        etcd.kv().put("a/1", "1");
        etcd.maintenance().compact(etcd.kv().put(Put.of("a/1", "2")).header().revision());

        CompletableFuture<Boolean> loop = etcd.async().call(_ -> invalidate(cache, start));
        await().until(cache::isEmpty);
        cache.putAll(Map.of("a/1", "2", "a/2", "1"));
        etcd.kv().put("a/2", "2");

        await().until(() -> cache, Map.of("a/1", "2")::equals);
        etcd.close();
        assertThatThrownBy(loop::join).hasCauseInstanceOf(CallCancelledException.class);
    }

    private boolean invalidate(Map<String, String> cache, WatchPosition start) {
        WatchOptions options = WatchOptions.from(start);
        while (true) {
            try (Watcher changes = etcd.kv().watch(KeyRange.prefix("a/"), options)) {
                for (WatchEvent event : changes) {
                    switch (event) {
                        case WatchEvent.Put put -> cache.remove(put.key());
                        case WatchEvent.Delete delete -> cache.remove(delete.key());
                        case WatchEvent.Snapshot _ -> {} // These options never deliver a snapshot.
                    }
                }
            } catch (WatchGapException gap) {
                cache.clear();
                options = WatchOptions.from(gap.position());
            }
        }
    }

    @Test // F2
    void keptOrder_beginsWithTheFirst_andFailsOverToTheNext() {
        try (RealEtcd cluster = RealEtcd.startVersion(V3Clients.VERSION, 3);
                EtcdClient near = inZone(cluster.endpoints())
                        .transport(V3Clients.TRANSPORT)
                        .build()) {
            List<URI> given = Stream.of(cluster.endpoints()).map(URI::create).toList();
            near.awaitAvailable(Duration.ofMinutes(1));
            assertThat(near.endpoints()).isEqualTo(given);

            cluster.members().get(0).kill();
            near.kv().get(Get.key("a").serializable());
            assertThat(near.endpoints()).containsExactly(given.get(1), given.get(2), given.get(0));

            near.setEndpoints(given.get(2) + "," + given.get(1) + "," + given.get(0));
            near.kv().get(Get.key("a").serializable());
            assertThat(near.endpoints()).containsExactly(given.get(2), given.get(1), given.get(0));
        }
    }

    private static EtcdClient.Builder inZone(String... endpoints) {
        // order begins
        EtcdClient.Builder client = EtcdClient.builder()
                .endpoints(endpoints) // The member in this zone is the first.
                .keepEndpointOrder()
                .namespace("shop/");
        // order ends
        return client;
    }

    @Test // K4.8
    void signedToken_isReplacedAfterARefusal_orIsAWrongPassword(@TempDir Path dir) throws Exception {
        Path key = Files.writeString(dir.resolve("key"), "only for this test");
        Path file = dir.resolve("token");
        try (RealEtcd secured = RealEtcd.startVersion(
                        V3Clients.VERSION, 1, "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
                EtcdClient root = V3Clients.builder()
                        .endpoints(secured.endpoints())
                        .credentials("root", "root")
                        .build();
                EtcdClient app = withToken(secured.endpoints()[0], file)
                        .transport(V3Clients.TRANSPORT)
                        .build()) {
            enableAuthentication(root);
            Files.writeString(file, tokenOfApp(secured) + "\n");
            app.kv().put("app/a", "1");

            // Any change to the auth store invalidates all existing JWTs.
            root.auth().users().addWithoutPassword("certified");
            assertWrongPassword(app, "revision of auth store is old");
            Files.writeString(file, "not.a.token");
            assertWrongPassword(app, "invalid auth token");

            Files.writeString(file, tokenOfApp(secured));
            try (Watcher watcher = app.kv().watch(KeyRange.key("app/a"));
                    Lock lock = app.locks().acquire("app/lock")) {
                app.kv().guardedBy(lock).put("app/a", "2");
                assertThat(watcher.next()).isInstanceOf(WatchEvent.Put.class);
            }
            try (EtcdClient certified = V3Clients.builder()
                    .endpoints(secured.endpoints())
                    .credentials("certified", "guess")
                    .build()) {
                assertWrongPassword(certified, "authentication failed");
            }
        }
    }

    private static EtcdClient.Builder withToken(String endpoint, Path file) {
        // token begins
        EtcdClient.Builder client = EtcdClient.builder().endpoints(endpoint).tokenFrom(() -> {
            try {
                return Files.readString(file);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        });
        // token ends
        return client;
    }

    private static void enableAuthentication(EtcdClient root) {
        for (String name : List.of("root", "app")) {
            root.auth().roles().add(name);
            root.auth().users().add(name, name);
            root.auth().users().grant(name, name);
        }
        root.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("app/"));
        root.auth().enable();
    }

    /** Fetches a token from etcd's JSON gateway, which stands in for an external token service. */
    private static String tokenOfApp(RealEtcd secured) throws IOException, InterruptedException {
        HttpRequest login = HttpRequest.newBuilder(URI.create(secured.endpoints()[0] + "/v3/auth/authenticate"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"app\", \"password\": \"app\"}"))
                .build();
        String body = HttpClient.newHttpClient()
                .send(login, HttpResponse.BodyHandlers.ofString())
                .body();
        return body.replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1");
    }

    private static void assertWrongPassword(EtcdClient client, String text) {
        assertThat(catchThrowableOfType(
                        RefusedException.class, () -> client.kv().put("app/a", "refused")))
                .hasMessageContaining(text)
                .returns(Reason.WRONG_PASSWORD, RefusedException::reason);
    }

    private List<String> keysBelow(String prefix) {
        return etcd.kv().get(Get.prefix(prefix)).entries().stream()
                .map(KeyValue::key)
                .toList();
    }
}
