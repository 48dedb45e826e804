package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lock.Elections.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a registration notices when its key is deleted or overwritten. Also checks that a delayed request never
 * undoes a later {@code update} or {@code proclaim}.
 */
@Tag("real-etcd")
@Tag("more-etcd")
@SuppressWarnings("try") // Some tests deliberately close a resource inside its try block.
class RegistrationsOnRealEtcdTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    private final LateTransactions network = new LateTransactions();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private EtcdClient client;
    private Kv kv;

    @BeforeEach
    void connect() {
        kv = SERVER.client().kv();
        String endpoint = SERVER.command().endpoints().get(0).toString();
        client = V3Clients.builder()
                .transport(network)
                .endpoints(endpoint, endpoint.replace("127.0.0.1", "localhost"))
                .listener(new ClientListener() {
                    @Override
                    public void registrationLost(String key, String reason) {
                        events.add(reason);
                    }

                    @Override
                    public void registrationRestored(String key) {
                        events.add("restored");
                    }
                })
                .build();
        client.kv().delete("me");
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void update_whoseFirstAttemptArrivesLate_isNotUndone() {
        try (Registration me = register("starting")) {
            network.holdNext();
            me.update("ready");
            me.update("draining");
            KeyValue last = kv.get("me").orElseThrow();
            network.deliver();
            assertThat(kv.get("me")).contains(last);
            assertThat(last.value()).isEqualTo("draining");
            assertThat(events).isEmpty();
        }
    }

    @Test
    void register_whoseFirstAttemptArrivesLate_undoesNoUpdate() {
        network.holdNext();
        try (Registration me = register("starting")) {
            me.update("ready");
            network.deliver();
            assertThat(value()).contains("ready");
        }
    }

    @Test
    void proclaim_whoseFirstAttemptArrivesLate_isNotUndone() {
        try (Leadership leader = client.elections().campaign("boss", "starting")) {
            network.holdNext();
            leader.proclaim("ready");
            leader.proclaim("draining");
            network.deliver();
            assertThat(client.elections().leader("boss")).contains("draining");
        }
    }

    @Test
    void deletedKey_isReportedAndWrittenAgain() {
        try (Registration me = register("1")) {
            me.update("2");
            kv.delete("me");
            awaitEvents("the key was deleted. The client will rewrite the key as soon as possible", "restored");
            KeyValue again = kv.get("me").orElseThrow();
            assertThat(again.value()).isEqualTo("2");
            assertThat(me.position().revision()).isEqualTo(again.modRevision());
        }
    }

    @Test
    void keyOfAnotherProcess_isWrittenOnlyOnceItIsAbsent() {
        try (Registration _ = register("mine")) {
            long lease = kv.get("me").orElseThrow().leaseId();
            try (Registration _ = SERVER.client().leases().register(Put.of("me", "other"), TTL)) {
                KeyValue taken = kv.get("me").orElseThrow();
                await().until(() -> events.size() == 1);
                assertThat(events.get(0)).contains("another process overwrote");
                await().during(Duration.ofMillis(300)).until(() -> kv.get("me"), Optional.of(taken)::equals);
                SERVER.client().leases().revoke(lease);
            }
            await().until(this::value, Optional.of("mine")::equals);
            await().until(() -> events.size() == 2);
            assertThat(events).endsWith("restored");
        }
    }

    @Test
    void newLease_doesNotTakeTheKeyOfAnotherProcess() {
        try (Registration me = client.leases().register(Put.of("me", "mine"), V3Clients.SHORT_TTL)) {
            long lease = kv.get("me").orElseThrow().leaseId();
            kv.put("me", "other");
            SERVER.client().leases().revoke(lease);
            await("the new lease").until(() -> !client.leases().list().isEmpty());
            await().during(Duration.ofMillis(300)).until(this::value, Optional.of("other")::equals);
            me.update("explicit");
            assertThat(value()).contains("explicit");
        }
    }

    @Test
    void roleThatMayOnlyWrite_keepsWorkingWithOneWarning() {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = LeaseEdgeCasesTest.client(etcd, "root", "root");
                EtcdClient app = LeaseEdgeCasesTest.client(etcd, "app", "app");
                ClientLog log = new ClientLog()) {
            root.auth().roles().add("app");
            root.auth().roles().grant("app", PermissionType.WRITE, KeyRange.prefix("app/"));
            root.auth().users().add("app", "app");
            root.auth().users().grant("app", "app");
            try (Registration me = app.leases().register(Put.of("app/me", "1"), V3Clients.SHORT_TTL)) {
                me.update("2");
                root.leases().revoke(root.kv().get("app/me").orElseThrow().leaseId());
                await().until(() -> root.kv().get("app/me").map(KeyValue::value), Optional.of("2")::equals);
            }
            assertThat(log.warningsContaining("lacks read permission"))
                    .singleElement()
                    .asString()
                    .contains("\"app/me\"");
        }
    }

    private Registration register(String value) {
        return client.leases().register(Put.of("me", value), TTL);
    }

    private Optional<String> value() {
        return kv.get("me").map(KeyValue::value);
    }

    private void awaitEvents(String... expected) {
        await().untilAsserted(() -> assertThat(events).containsExactly(expected));
    }
}
