package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.ExclusiveKey;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lease.Session.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests closing individual keys in a session. The keys share one lease, so the client cannot simply revoke the lease to
 * remove a key.
 */
@Tag("real-etcd")
@Tag("more-etcd")
class SessionsOnRealEtcdTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    private final LateTransactions network = new LateTransactions();

    @Test
    void register_whoseFirstAttemptArrivesLate_undoesNoClose() {
        Kv kv = SERVER.client().kv();
        try (EtcdClient client =
                        connect(SERVER.command()).exactlyOncePrefix("own/").build();
                Session session = client.withNamespace("late/").leases().openSession(TTL)) {
            session.register(Put.of("calm", "1")).close();
            assertThat(kv.get(Get.prefix("own/")).entries()).isEmpty();

            network.holdNext();
            Registration me = session.register(Put.of("me", "1"));
            long lease = kv.get("late/me").orElseThrow().leaseId();
            me.close();
            network.deliver();

            assertThat(kv.get("late/me")).isEmpty();
            // The client wrote a fence key to block the delayed write. Its format must stay the same across releases.
            assertThat(kv.get(Get.prefix("own/")).entries())
                    .map(fence -> fence.key() + "=" + fence.value() + " on " + fence.leaseId())
                    .containsExactly("own/" + Long.toHexString(lease) + "/2= on " + lease);
        }
    }

    @Test
    void close_withLateFirstAttempt_deletesNoLaterRegistration() {
        try (EtcdClient client = connect(SERVER.command()).build();
                Session session = client.leases().openSession(TTL)) {
            Registration first = session.register(Put.of("again", "1"));
            network.holdNext();
            first.close();
            long written = session.register(Put.of("again", "1")).position().revision();
            network.deliver();
            assertThat(client.kv().get("again").map(KeyValue::modRevision)).contains(written);
        }
    }

    @Test
    void close_ofKeyThatAnotherProcessHasWritten_leavesIt() {
        EtcdClient etcd = SERVER.client();
        try (Session session = etcd.leases().openSession(TTL)) {
            Registration me = session.register(Put.of("taken", "mine"));
            etcd.kv().put("taken", "other");
            me.close();
            assertThat(etcd.kv().get("taken").map(KeyValue::value)).contains("other");
        }
    }

    @Test
    void withoutRightToFences_onlyAWriteInDoubtEndsTheLease() {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = connect(etcd).credentials("root", "root").build();
                EtcdClient app = connect(etcd).credentials("app", "app").build()) {
            root.auth().roles().add("app");
            root.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("app/"));
            root.auth().users().add("app", "app");
            root.auth().users().grant("app", "app");
            List<State> states = new CopyOnWriteArrayList<>();
            try (Session session = app.leases().openSession(TTL)) {
                session.onState(states::add);
                assertThatThrownBy(() -> session.register(Put.of("foreign", "1")))
                        .isInstanceOf(RefusedException.class);
                session.register(Put.of("app/stays", "1"));
                long lease = root.kv().get("app/stays").orElseThrow().leaseId();
                session.register(Put.of("app/calm", "1")).close();
                assertThat(root.leases().timeToLive(lease).keys()).containsExactly(Bytes.utf8("app/stays"));

                network.holdNext();
                session.register(Put.of("app/late", "1")).close();

                await().until(() -> states, List.of(State.ALIVE, State.LOST, State.ALIVE)::equals);
                await().until(() -> !root.leases().list().contains(lease));
                network.deliver();
                assertThat(root.kv().get(Get.prefix("app/")).entries())
                        .map(KeyValue::key)
                        .containsExactly("app/stays");
            }
        }
    }

    @Test
    void wrongUse_failsAtOnce_withTheRemedy() {
        EtcdClient etcd = SERVER.client();
        Session session = etcd.leases().openSession(TTL);
        Put put = Put.of("used", "1");
        etcd.kv().put("data", "1");
        session.register(put);

        assertThatIllegalStateException()
                .isThrownBy(() -> session.register(put))
                .withMessageContaining("close it first");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> session.claim(put.withTtl(TTL)).close())
                .withMessageContaining("must not have a lease or TTL");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> session.tryClaim(put, TTL.negated()).orElseThrow());
        assertThatThrownBy(() -> session.claim(Put.of("data", "2")).close())
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("will never expire");

        session.close();
        assertThat(session.state()).isEqualTo(State.CLOSED);
        assertThatIllegalStateException()
                .isThrownBy(() -> session.register(put))
                .withMessageContaining("is closed");
        assertThatIllegalStateException().isThrownBy(() -> session.claim(put).close());
    }

    @Test
    void binaryExclusiveKey_guardsWrites_andEndsWithItsSession() {
        EtcdClient etcd = SERVER.client();
        Session session = etcd.withNamespace("binary/").leases().openSession(TTL);
        try (ExclusiveKey key = session.claim(Put.of(Bytes.of(new byte[] {-1, 0}), Bytes.utf8("me")))) {
            etcd.kv().guardedBy(key).put("guarded", "1");
            session.close();
        }
        assertThat(etcd.kv().get("guarded")).isPresent();
        assertThat(etcd.kv().get(Get.prefix("binary/")).entries()).isEmpty();
    }

    /**
     * Lists the member under two hostnames, so that the client has a second endpoint on which to retry a delayed
     * request.
     */
    private EtcdClient.Builder connect(RealEtcdCommand etcd) {
        String endpoint = etcd.endpoints().get(0).toString();
        return V3Clients.builder().transport(network).endpoints(endpoint, endpoint.replace("127.0.0.1", "localhost"));
    }
}
