package dev.pinwheel.etcd.tests.v3.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.LockLostException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import dev.pinwheel.etcd.v3.lease.Session;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests lease and lock problems that occur on a healthy cluster, such as unclosed handles and revoked permissions. */
@Tag("real-etcd")
@Tag("more-etcd")
class LeaseEdgeCasesTest {
    private static final Duration HANG = Duration.ofSeconds(50);

    private record Report(String what, Throwable openedHere) {}

    @Test
    @Tag("slow")
    void forgottenHandles_stay_andAreReportedUnlessInUse() {
        LinkedBlockingQueue<Report> reports = new LinkedBlockingQueue<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void notClosed(String what, Throwable openedHere) {
                reports.add(new Report(what, openedHere));
            }
        };
        Set<String> events = ConcurrentHashMap.newKeySet();
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION);
                EtcdClient client = V3Clients.builder()
                        .endpoints(etcd.endpoints())
                        .listener(listener)
                        .build()) {
            forget(client, events);
            await().atMost(HANG).pollInterval(Duration.ofSeconds(1)).until(() -> {
                System.gc();
                return reports.size() >= 4;
            });

            assertThat(client.kv().get(Get.prefix("kept/")).entries()).hasSize(6);
            assertThat(client.leases().list()).hasSize(7);
            client.leases().list().forEach(client.leases()::revoke);
            await().atMost(HANG).untilAsserted(() -> assertThat(events).contains("leader", "lease", "key", "LOST"));
            assertThat(reports)
                    .allMatch(report -> Arrays.stream(report.openedHere().getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("forget")))
                    .map(report -> report.what().replaceFirst("lease .*", "lease"))
                    .containsExactlyInAnyOrder(
                            "the lock \"kept/lock\"",
                            "the lease",
                            "the registration of \"kept/registration\"",
                            "a session");
        }
    }

    @SuppressWarnings("CheckReturnValue") // This method leaks the handles on purpose.
    private static void forget(EtcdClient client, Set<String> events) {
        Duration ttl = Duration.ofSeconds(60);
        client.async().locks().withTtl(ttl).acquire("kept/lock").join();
        client.kv()
                .put(Put.of("kept/lease", "")
                        .withLease(client.leases().grant(ttl).id()));
        client.leases().register(Put.of("kept/registration", ""), ttl);
        client.leases().openSession(ttl).register(Put.of("kept/session", ""));

        client.elections().withTtl(ttl).campaign("kept/election", "me").onLost(() -> events.add("leader"));
        client.leases().grant(ttl).onLost(() -> events.add("lease"));
        Session listening = client.leases().openSession(ttl);
        listening.onState(state -> events.add(state.name()));
        listening.claim(Put.of("kept/key", "")).onLost(() -> events.add("key"));
    }

    @Test
    @Tag("slow")
    void observe_afterRoleIsRevokedAndRestored_resumes() {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = client(etcd, "root", "root")) {
            root.auth().users().add("guest", "guest");
            root.auth().users().grant("guest", "root");
            List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
            try (EtcdClient guest = client(etcd, "guest", "guest");
                    Elections.Observation _ = guest.elections().observe("boss", leaders::add)) {
                root.auth().users().revoke("guest", "root");
                await().atMost(HANG).until(() -> guest.clientStats().watches() == 0);

                try (Lock _ = root.elections().campaign("boss", "next")) {
                    root.auth().users().grant("guest", "root");
                    await().atMost(HANG)
                            .untilAsserted(
                                    () -> assertThat(leaders).containsExactly(Optional.empty(), Optional.of("next")));
                }
            }
        }
    }

    @Test // K4
    void lockWithAuthentication_isRefusedOrWatched() throws InterruptedException {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient guest = V3Clients.of(etcd);
                EtcdClient root = client(etcd, "root", "root")) {
            assertThatThrownBy(() -> guest.locks().acquire("a").close())
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(Reason.PERMISSION_DENIED));
            Lock lock = root.locks().acquire("a");
            CountDownLatch lost = new CountDownLatch(1);
            lock.onLost(lost::countDown);

            root.kv().delete(Delete.prefix("a/"));

            assertThat(lost.await(10, TimeUnit.SECONDS)).as("lost with its key").isTrue();
            assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class);
            await().until(() -> root.leases().list(), List::isEmpty);
        }
    }

    @Test // K4
    @Tag("real-time")
    void lockWithAuthentication_isRenewed() throws InterruptedException {
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = client(etcd, "root", "root");
                Lock lock = root.locks().withTtl(Duration.ofSeconds(2)).acquire("a")) {
            CountDownLatch lost = new CountDownLatch(1);
            lock.onLost(lost::countDown);

            assertThat(lost.await(3, TimeUnit.SECONDS))
                    .as("lost although it is renewed")
                    .isFalse();
            assertThat(lock.isHeld()).isTrue();
            assertThat(root.kv().get(Get.prefix("a/").countOnly()).count()).isEqualTo(1);
        }
    }

    @Test
    void times_ofLeaseWithUnreadableKeys_succeeds() {
        Duration ttl = Duration.ofSeconds(60);
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = client(etcd, "root", "root");
                EtcdClient guest = client(etcd, "guest", "guest")) {
            root.auth().users().add("guest", "guest");
            long id = root.leases().grantOnce(ttl);
            root.kv().put(Put.of("secret", "1").withLease(id));
            if (!V3Clients.VERSION.equals("3.4")) { // etcd 3.4.23 lets any user list a lease's keys.
                assertThatThrownBy(() -> guest.leases().timeToLive(id))
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                refused -> assertThat(refused.reason()).isEqualTo(Reason.PERMISSION_DENIED));
            }
            assertThat(guest.leases().times(id).granted()).isEqualTo(ttl);
        }
    }

    @Test
    @Tag("real-time")
    void registrationThatEtcdRefuses_isLoggedOnceAndComesBack() {
        KeyRange own = KeyRange.prefix("app/");
        try (RealEtcdCommand etcd = RealEtcdCommand.start(V3Clients.VERSION, "--auth");
                EtcdClient root = client(etcd, "root", "root");
                EtcdClient app = client(etcd, "app", "first");
                ClientLog log = new ClientLog()) {
            root.auth().roles().add("app");
            root.auth().roles().grant("app", PermissionType.READ_WRITE, own);
            root.auth().users().add("app", "first");
            root.auth().users().grant("app", "app");
            try (Registration me = app.leases().register(Put.of("app/me", "here"), Duration.ofSeconds(2))) {
                root.auth().roles().revoke("app", own);
                endLeasesOnOldEtcd(root);
                await().until(() -> registrationWarnings(log).size() == 1);
                assertThat(registrationWarnings(log).get(0)).contains("permission denied");
                await("the end of the old lease")
                        .until(() -> root.kv().get("app/me").isEmpty());
                root.auth().roles().grant("app", PermissionType.READ_WRITE, own);
                await().until(() -> root.kv().get("app/me").isPresent());

                root.auth().users().changePassword("app", "second");
                endLeasesOnOldEtcd(root);
                await().until(() -> registrationWarnings(log).size() == 2);
                assertThat(registrationWarnings(log).get(1)).contains("authentication failed");
                await("the end of the old lease")
                        .until(() -> root.kv().get("app/me").isEmpty());
                root.auth().users().changePassword("app", "first");
                await().atMost(Duration.ofSeconds(30)) // Login backoff can add another 5 s.
                        .until(() -> root.kv().get("app/me").isPresent());
                me.update("there");
            }
            assertThat(root.kv().get("app/me")).isEmpty();
            assertThat(registrationWarnings(log)).hasSize(2);
        }
    }

    /**
     * Revokes all leases on etcd 3.4. Version 3.4.23 does not check tokens or permissions on renewals, so the leases
     * would otherwise stay alive.
     */
    private static void endLeasesOnOldEtcd(EtcdClient root) {
        if (V3Clients.VERSION.equals("3.4")) {
            root.leases().list().forEach(root.leases()::revoke);
        }
    }

    static EtcdClient client(RealEtcdCommand etcd, String user, String password) {
        return V3Clients.builder()
                .endpoints(etcd.endpoints())
                .credentials(user, password)
                .build();
    }

    private static List<String> registrationWarnings(ClientLog log) {
        return log.warningsContaining("registration of \"app/me\"");
    }
}
