package dev.pinwheel.etcd.tests.admin;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.RunningApplication;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.admin.Members;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the guides' procedures on real members, while an application has a watch, a mirror and a lock open. */
@Tag("real-etcd")
@Tag("slow")
class OperatorGuidesTest {
    private static final KeyRange APP = KeyRange.prefix("app/");
    private static final KeyRange CONFIG = KeyRange.prefix("config/");

    @Test // administration.md
    void replacingAFailedMember_disturbsNothing() throws IOException {
        try (RealEtcd cluster = RealEtcd.startVersion(AdministrationTest.VERSION, 3, Timeouts.STABLE_LEADER);
                EtcdClient operator = client(cluster.endpoints()[1]).build();
                EtcdClient etcd = client(cluster.endpoints()[0]).build()) {
            Members members = operator.members();
            // Make a surviving member the leader, so that the test doesn't have to wait for an election.
            members.moveLeader(idOf(operator, cluster.members().get(1)));
            String failedId = idOf(operator, cluster.members().get(0));
            RunningApplication application = RunningApplication.start(etcd);
            etcd.sync();

            cluster.members().remove(0).kill();
            members.remove(failedId);
            application.assertUndisturbed();

            URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
            String learnerId = members.addLearner(peer.toString()).id();
            URI replacement = cluster.join(peer, Timeouts.STABLE_LEADER).endpoint();
            application.assertUndisturbed();

            await().ignoreExceptionsInstanceOf(RefusedException.class).untilAsserted(() -> members.promote(learnerId));
            await().until(() -> members.list().stream().allMatch(Members.Member::hasStarted));
            etcd.sync();
            assertThat(etcd.endpoints()).hasSize(3).contains(replacement);
            application.assertUndisturbed();
        }
    }

    @Test // v2-to-v3.md, steps 8 to 10. UpgradeTest covers the offline check of the data directory.
    void rollingRestartAndUpgrade_disturbNothing() {
        String newEtcd = Programs.require("etcd", "3.6");
        try (RealEtcd cluster = RealEtcd.startVersion("3.5", 3, "--enable-v2");
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            RunningApplication application = RunningApplication.start(etcd);

            for (RealEtcd.Member member : cluster.members()) {
                member.terminate();
                member.command().remove("--enable-v2");
                member.command().add("--snapshot-count=100");
                member.restart();
                cluster.awaitReady();
                application.assertUndisturbed();
            }
            for (int i = 0; i < 101; i++) {
                etcd.kv().exactlyOnce().delete("none");
            }
            for (RealEtcd.Member member : cluster.members()) {
                member.terminate();
                member.command().set(0, newEtcd);
                member.command().remove("--snapshot-count=100");
                member.restart();
                cluster.awaitReady();
                assertThat(etcd.maintenance().status(member.endpoint()).version())
                        .startsWith("3.6");
                application.assertUndisturbed();
            }
        }
    }

    @Test // tls.md
    void alternatingBetweenTwoUsers_disturbsNothing() {
        AtomicReference<Credentials> secret = new AtomicReference<>(new Credentials("blue", "old"));
        try (RealEtcd cluster = startWithUsers();
                Relay relay = Relay.to(endpointOf(cluster));
                EtcdClient operator =
                        client(cluster.endpoints()).credentials("root", "old").build();
                EtcdClient etcd =
                        client(relay.endpoint()).credentialsFrom(secret::get).build()) {
            RunningApplication application = RunningApplication.start(etcd.withNamespace("app/"));

            for (String user : List.of("green", "blue")) {
                operator.auth().users().changePassword(user, "new");
                application.assertUndisturbed();
                String oldUser = secret.getAndSet(new Credentials(user, "new")).userName();
                relay.switchTo(endpointOf(cluster)); // Force the watches to reconnect.
                application.assertUndisturbed();

                operator.auth().users().changePassword(oldUser, "retired");
                // If the client were still logged in as the old user, revoking the role would make its calls fail.
                operator.auth().users().revoke(oldUser, "shop");
                application.assertUndisturbed();
                relay.switchTo(endpointOf(cluster));
                application.assertUndisturbed();

                operator.auth().users().grant(oldUser, "shop"); // The next rotation switches back to this user.
            }
        }
    }

    @Test // administration.md
    void downgradingAPermission_deniesWritesAndDisturbsNoOtherRange() {
        try (RealEtcd cluster = startWithUsers();
                EtcdClient operator =
                        client(cluster.endpoints()).credentials("root", "old").build();
                EtcdClient etcd =
                        client(cluster.endpoints()).credentials("blue", "old").build()) {
            RunningApplication application = RunningApplication.start(etcd.withNamespace("app/"));
            etcd.kv().put("config/color", "red");

            operator.auth().roles().revoke("shop", CONFIG);
            operator.auth().roles().grant("shop", PermissionType.READ, CONFIG);

            assertThat(etcd.kv().get("config/color")).isPresent();
            assertThatThrownBy(() -> etcd.kv().put("config/color", "green")).hasMessageContaining("permission denied");
            application.assertUndisturbed();
        }
    }

    @Test // configuration.md
    void movingToAnotherCluster_losesTheLock_andEverythingReopensThere() {
        try (RealEtcd old = start();
                RealEtcd next = start();
                EtcdClient etcd = client(old.endpoints()).build()) {
            RunningApplication application = RunningApplication.start(etcd);

            application.watcher().close();
            application.mirror().close();
            etcd.setEndpoints(next.endpoints());

            assertThat(RunningApplication.start(etcd).mirror().entries()).hasSize(1);
            await().until(() -> !application.lock().isHeld());
        }
    }

    @Test // proxies.md
    void switchingTheLoadBalancerToAnotherCluster_isNoticed() {
        try (RealEtcd old = start();
                RealEtcd next = start();
                Relay relay = Relay.to(endpointOf(old));
                EtcdClient etcd = client(relay.endpoint()).build()) {
            RunningApplication application = RunningApplication.start(etcd);

            relay.switchTo(endpointOf(next));
            etcd.setEndpoints(relay.endpoint());

            application.assertNoticesLostHistory();
            assertThat(RunningApplication.start(etcd).mirror().entries()).hasSize(1);
        }
    }

    private static RealEtcd start() {
        return RealEtcd.startVersion(AdministrationTest.VERSION, 1);
    }

    private static RealEtcd startWithUsers() {
        RealEtcd cluster = start();
        try (EtcdClient etcd = client(cluster.endpoints()).build()) {
            Auth auth = etcd.auth();
            auth.roles().add("shop");
            auth.roles().grant("shop", PermissionType.READ_WRITE, APP);
            auth.roles().grant("shop", PermissionType.READ_WRITE, KeyRange.prefix("pinwheel/"));
            auth.roles().grant("shop", PermissionType.READ_WRITE, CONFIG);
            for (String user : List.of("blue", "green", "root")) {
                auth.users().add(user, "old");
                auth.users().grant(user, user.equals("root") ? "root" : "shop");
            }
            auth.enable();
            return cluster;
        } catch (RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    private static URI endpointOf(RealEtcd cluster) {
        return cluster.members().get(0).endpoint();
    }

    private static String idOf(EtcdClient etcd, RealEtcd.Member member) {
        return etcd.maintenance().status(member.endpoint()).memberId();
    }

    private static EtcdClient.Builder client(String... endpoints) {
        return Timeouts.lengthen(V3Clients.builder()).endpoints(endpoints);
    }
}
