package dev.pinwheel.etcd.tests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks that protect the older members of a cluster during an upgrade (C15.1). */
class AuthDuringUpgradeTest {
    @Tag("real-etcd")
    @Tag("slow")
    @Test
    void upgradeFrom34_passwordsAreSetOnlyThroughOldMembers() {
        try (RealEtcd cluster = RealEtcd.startVersion("3.4", 3, Timeouts.STABLE_LEADER)) {
            RealEtcd.Member upgraded = upgradeLastMember(cluster, "3.4", "3.5");
            try (EtcdClient old = client(cluster.members().getFirst())
                            .credentials("root", "secret")
                            .build();
                    EtcdClient root =
                            client(upgraded).credentials("root", "secret").build();
                    EtcdClient ann =
                            client(upgraded).credentials("ann", "second").build();
                    EtcdClient anonymous = client(upgraded).build()) {
                enableAuthAndChangePassword(old);

                assertRefused(() -> root.auth().users().changePassword("ann", "third"), Reason.OTHER);
                assertRefused(() -> root.auth().users().add("bob", "first"), Reason.OTHER);
                assertRefused(root.auth()::revision, Reason.OTHER);
                assertRefused(old.auth()::revision, Reason.OTHER);
                assertRefused(ann.auth()::revision, Reason.PERMISSION_DENIED);
                assertRefused(anonymous.auth()::revision, Reason.PERMISSION_DENIED);
                assertRefused(() -> ann.auth().users().changePassword("root", "mine"), Reason.PERMISSION_DENIED);

                assertThat(old.auth().users().list()).containsExactly("ann", "root");
                assertThat(cluster.members()).allMatch(RealEtcd.Member::isAlive);
            }
        }
    }

    @Tag("real-etcd")
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"3.5, 3.6", "3.6, 3.7"})
    void laterUpgrade_refusesNothing(String from, String to) {
        try (RealEtcd cluster = RealEtcd.startVersion(from, 3, Timeouts.STABLE_LEADER)) {
            RealEtcd.Member upgraded = upgradeLastMember(cluster, from, to);
            try (EtcdClient root =
                            client(upgraded).credentials("root", "secret").build();
                    EtcdClient ann = client(cluster.members().getFirst())
                            .credentials("ann", "second")
                            .build()) {
                enableAuthAndChangePassword(root);

                assertThat(root.auth().revision()).isGreaterThan(1);
                assertRefused(() -> ann.kv().put("k", "v"), Reason.PERMISSION_DENIED); // The login has worked.
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
    void faultForTheNextRequest_hitsTheWriteAndNotItsCheck(String version) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.builder().version(version).start();
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            etcd.kv().get("a");
            cluster.journal().clear();
            cluster.faults().next(1).inject(Fault.resetAfterApplying());

            assertThatThrownBy(() -> etcd.auth().users().add("ann", "secret"))
                    .isInstanceOfSatisfying(
                            ClusterException.class,
                            lost -> assertThat(lost.outcome()).isEqualTo(Outcome.UNKNOWN));

            assertThat(cluster.journal().entries())
                    .map(entry -> entry.request().path())
                    .containsExactly("/etcdserverpb.Auth/UserAdd");
            assertThat(etcd.auth().users().list()).containsExactly("ann");
        }
    }

    private static RealEtcd.Member upgradeLastMember(RealEtcd cluster, String from, String to) {
        String program = Programs.require("etcd", to);
        RealEtcd.Member last = cluster.members().getLast();
        // A new cluster takes a moment to agree on its version.
        await().atMost(Duration.ofMinutes(1)).until(() -> versions(last).contains("\"etcdcluster\":\"" + from));
        last.terminate();
        last.command().set(0, program);
        last.restart();
        cluster.awaitReady();
        return last;
    }

    private static String versions(RealEtcd.Member member) throws IOException {
        try (InputStream body = member.endpoint().resolve("/version").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void enableAuthAndChangePassword(EtcdClient root) {
        root.auth().users().add("root", "secret");
        root.auth().users().grant("root", "root");
        root.auth().enable();
        root.auth().users().add("ann", "first");
        root.auth().users().changePassword("ann", "second");
    }

    private static EtcdClient.Builder client(RealEtcd.Member member) {
        return AdministrationTest.client(member.endpoint().toString());
    }

    private static void assertRefused(ThrowingCallable call, Reason reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
