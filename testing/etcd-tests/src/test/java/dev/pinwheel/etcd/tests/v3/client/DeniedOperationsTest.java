package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a "permission denied" error names the API operation and the keys that it needs access to. */
@Timeout(60)
class DeniedOperationsTest {
    private static final KeyRange PREFIX = KeyRange.prefix("a/");

    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
    private final EtcdClient root = connectAs("root");
    private final EtcdClient app = connectAs("app");
    private final EtcdClient team = app.withNamespace("team/");

    private EtcdClient connectAs(String user) {
        return V3Clients.builder()
                .endpoints(cluster.endpoints())
                .credentials(user, "secret")
                .build();
    }

    @BeforeEach
    void enableAuthentication() {
        root.auth().users().add("root", "secret");
        root.auth().users().add("app", "secret");
        root.auth().roles().add("root");
        root.auth().users().grant("root", "root");
        root.auth().enable();
    }

    @AfterEach
    void close() {
        app.close();
        root.close();
        cluster.close();
    }

    @Test
    void deniedRequest_namesTheNamespaceIfThereIsOne() {
        assertDenied("get \"k\"", () -> team.kv().get("k"));
        assertDenied("put \"k\"", () -> team.kv().put("k", "v"));
        assertDenied("put \"k\"", () -> team.kv().joined().put("k", "v"));
        assertThatThrownBy(() -> app.kv().get("k")).hasMessageContaining("get \"k\": etcdserver: permission denied");
    }

    @Test
    void deniedRange_isShownAsAPrefixOnlyIfItIsOne() {
        assertDenied("get prefix \"a/\"", () -> team.kv().get(Get.range(PREFIX)));
        assertDenied("get [\"a\", \"c\")", () -> team.kv().get(Get.range(KeyRange.between("a", "c"))));
        assertDenied("scan of prefix \"a/\"", () -> team.kv().scan(Get.range(PREFIX)));
        assertDenied("children(\"a/\")", () -> team.kv().children("a"));
        assertDenied(
                "transaction: when [prefix \"a/\" VERSION EQUAL 1] then [delete prefix \"a/\"]",
                () -> team.kv().commit(Txn.when(Condition.version(PREFIX).is(1)).then(Delete.range(PREFIX))));
    }

    @Test
    void deniedWatchOrMirror_isNotReportedAsAGet() {
        assertDenied("watch on all keys", () -> team.kv().watch(KeyRange.all()).close());
        assertDenied(
                "watch on prefix \"a/\"",
                () -> team.async()
                        .kv()
                        .watch(PREFIX, WatchOptions.fromNow(), _ -> {})
                        .join());
        assertDenied("mirror of prefix \"a/\"", () -> team.kv().mirror(PREFIX).close());
        assertDenied(
                "mirror of prefix \"a/\"",
                () -> team.async().kv().mirror(PREFIX).join());
    }

    @Test
    void watchDeniedOnTheStream_namesItsRange() {
        try (var watcher = team.kv().watch(PREFIX, WatchOptions.after(1))) {
            assertDenied("watch on prefix \"a/\"", () -> watcher.next(Duration.ofSeconds(30)));
        }
    }

    @Test
    void cancelledWatch_showsItsPrefix() {
        var watch = root.async().kv().watch(PREFIX, WatchOptions.after(1), _ -> {});
        root.close();

        assertThatThrownBy(watch::join).hasMessageContaining("prefix \"a/\" was cancelled");
    }

    @Test
    void deniedExactlyOnceWrite_namesTheNamespace() {
        assertDenied("put \"k\"", () -> team.kv().exactlyOnce().put("k", "v"));
        assertDenied("put \"k\"", () -> team.kv().exactlyOnce().joined().put("k", "v"));
    }

    @Test
    void deniedRegistrationOrClaim_isNotReportedAsItsRequest() {
        Put put = Put.of("k", "v");
        Duration ttl = Duration.ofSeconds(30);
        assertDenied(
                "registration of \"k\"", () -> team.leases().register(put, ttl).close());
        try (var session = team.leases().openSession(ttl)) {
            String denied = " \"k\" (full key \"team/k\"): etcdserver: permission denied";
            assertThatThrownBy(() -> session.register(put).close()).hasMessageContaining("registration of" + denied);
            assertThatThrownBy(() -> session.claim(put).close()).hasMessageContaining("exclusive key" + denied);
        }
    }

    @Test
    void deniedLock_namesTheLockAndItsKeys() {
        String acquire = "acquire lock \"job\" (keys under \"job/\")";
        assertDenied(acquire, () -> team.locks().acquire("job").close());
        assertDenied(
                acquire,
                () -> team.locks()
                        .tryAcquire("job", Duration.ZERO)
                        .orElseThrow()
                        .close());
    }

    @Test
    void deniedElection_namesTheElectionAndItsKeys() {
        String election = "election \"e\" (keys under \"e/\")";
        assertDenied(
                "campaign in " + election,
                () -> team.elections().campaign("e", "me").close());
        assertDenied("leader lookup for " + election, () -> team.elections().leader("e"));
        assertDenied(
                "observe " + election,
                () -> team.elections().observe("e", _ -> {}).close());
    }

    @Test
    void deniedProclaim_namesTheElectionAndItsKey() {
        root.auth().users().grant("app", "root");
        try (var leadership = team.elections().campaign("e", "me")) {
            String key = team.kv().get(Get.prefix("e/")).first().orElseThrow().key();
            root.auth().users().revoke("app", "root");

            assertDenied("proclaim in election \"e\" (key \"" + key + "\")", () -> leadership.proclaim("new"));
            root.auth().users().grant("app", "root");
        }
    }

    @Test
    void deniedV2Request_showsTheFullPath() {
        try (EtcdV2Client guest =
                        Transports.client().endpoints(cluster.endpoints()).build();
                EtcdV2Client admin = Transports.client()
                        .endpoints(cluster.endpoints())
                        .credentials("root", "secret")
                        .build()) {
            guest.auth().users().add("root", "secret");
            admin.auth().enable();
            admin.auth().roles().remove("guest");

            assertThatThrownBy(() -> guest.keys().namespace("/team").get("/k"))
                    .hasMessageContainingAll("GET /v2/keys/team/k", "Insufficient credentials");
        }
    }

    private static void assertDenied(String operation, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(" " + operation + " in namespace \"team/\": etcdserver: permission denied");
    }
}
