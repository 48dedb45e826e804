package dev.pinwheel.etcd.tests.admin;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.admin.Maintenance;
import dev.pinwheel.etcd.v3.admin.Maintenance.Alarm;
import dev.pinwheel.etcd.v3.admin.Maintenance.KvHash;
import dev.pinwheel.etcd.v3.admin.Members;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the v3 user, membership and maintenance operations against real etcd. */
@Tag("real-etcd")
@Tag("more-etcd")
class AdministrationTest {
    static final String VERSION = V3Clients.VERSION;

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void user_readsOnlyTheRangesOfItsRoles() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1);
                EtcdClient open = client(cluster.endpoints()).build();
                EtcdClient root = client(cluster.endpoints())
                        .credentials("root", "rootpw")
                        .build();
                EtcdClient ann =
                        client(cluster.endpoints()).credentials("ann", "annpw").build()) {
            assertThat(root.auth().isEnabled()).isFalse();
            assertRefused(open.auth()::enable, Reason.NOT_FOUND, "Add a \"root\" user with the \"root\" role first");
            addUsers(open.auth());
            open.auth().enable();

            assertThat(List.of(open, root, ann))
                    .allMatch(client -> client.auth().isEnabled());
            assertRefused(open.auth().users()::list, Reason.PERMISSION_DENIED, "Set credentials(user, password)");
            root.kv().put("config/color", "blue");
            assertThat(ann.kv().get("config/color").map(KeyValue::value)).contains("blue");
            assertRefused(() -> ann.kv().put("config/color", "red"), Reason.PERMISSION_DENIED, "permission denied");
            assertRefused(() -> ann.kv().get("other"), Reason.PERMISSION_DENIED, "permission denied");

            removeUsers(root.auth());
            root.auth().disable();
            assertThat(open.auth().isEnabled()).isFalse();
            assertThat(root.kv().get("config/color")).isPresent();
        }
    }

    private static void addUsers(Auth auth) {
        auth.users().add("root", "rootpw");
        auth.roles().add("root");
        auth.users().grant("root", "root");
        auth.roles().add("reader");
        auth.roles().grant("reader", PermissionType.READ, KeyRange.prefix("config/"));
        auth.roles().grant("reader", PermissionType.READ_WRITE, KeyRange.key("mine"));
        auth.users().add("ann", "old");
        auth.users().changePassword("ann", "annpw");
        auth.users().grant("ann", "reader");
        auth.users().addWithoutPassword("certificate");
        assertRefused(() -> auth.users().add("ann", "again"), Reason.ALREADY_EXISTS, "add user \"ann\"");
        assertThat(auth.users().list()).containsExactly("ann", "certificate", "root");
        assertThat(auth.users().get("ann")).isEqualTo(new Auth.User("ann", List.of("reader")));
        assertThat(auth.roles().get("reader").permissions())
                .containsExactly(
                        new Auth.Permission(PermissionType.READ, KeyRange.prefix("config/")),
                        new Auth.Permission(PermissionType.READ_WRITE, KeyRange.key("mine")));
    }

    private static void removeUsers(Auth auth) {
        assertThat(auth.roles().get("root").permissions())
                .extracting(Auth.Permission::keys)
                .isEqualTo(List.of("3.4", "3.5").contains(VERSION) ? List.of() : List.of(KeyRange.all()));
        auth.roles().revoke("reader", KeyRange.key("mine"));
        assertThat(auth.roles().get("reader").permissions()).hasSize(1);
        auth.users().revoke("ann", "reader");
        assertThat(auth.users().get("ann").roles()).isEmpty();
        auth.users().remove("ann");
        auth.roles().remove("reader");
        assertThat(auth.roles().list()).containsExactly("root");
        assertRefused(() -> auth.users().get("ann"), Reason.NOT_FOUND, "get user \"ann\"");
    }

    @Test // C14
    @Execution(ExecutionMode.CONCURRENT)
    void grantAgain_withAnotherRangeOfTheSameStart_takesEffectOrFails() {
        KeyRange first = KeyRange.key("config");
        KeyRange second = KeyRange.prefix("config");
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            Auth.Roles roles = etcd.auth().roles();
            roles.add("app");
            roles.grant("app", PermissionType.READ_WRITE, first);
            roles.grant("app", PermissionType.READ_WRITE, second);

            roles.grant("app", PermissionType.READ, first);
            assertRefused(() -> roles.grant("app", PermissionType.READ, second), Reason.OTHER, "Revoke the permission");
            assertThat(roles.get("app").permissions())
                    .containsExactly(
                            new Auth.Permission(PermissionType.READ, first),
                            new Auth.Permission(PermissionType.READ_WRITE, second));

            roles.revoke("app", second);
            roles.grant("app", PermissionType.READ, second);
            roles.grant("app", PermissionType.READ, second);
            assertThat(roles.get("app").permissions())
                    .extracting(Auth.Permission::type)
                    .containsOnly(PermissionType.READ);
        }
    }

    @Test // C16
    @Tag("slow")
    @Execution(ExecutionMode.CONCURRENT)
    void promote_ofAVoterThatIsBehind_succeeds() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            String leader = etcd.members().leader().id();
            Member follower = etcd.members().list().stream()
                    .filter(member -> !member.id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            cluster.member(follower.clientUrls().get(0)).kill();
            for (int i = 0; i < 10; i++) {
                etcd.kv().exactlyOnce().put("k", "v");
            }

            etcd.members().promote(follower.id());

            assertThat(etcd.members().list()).contains(follower);
        }
    }

    @Test // E6
    void newName_longerThanADatabaseKey_isRejected() {
        String longest = "ä".repeat(16_384);
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            Auth auth = etcd.auth();
            assertThatIllegalArgumentException().isThrownBy(() -> auth.roles().add(longest + "x"));
            assertThatIllegalArgumentException().isThrownBy(() -> auth.users().add(longest + "x", "password"));
            assertThatIllegalArgumentException().isThrownBy(() -> auth.users().addWithoutPassword(longest + "x"));

            auth.roles().add(longest);
            auth.users().addWithoutPassword(longest);

            assertThat(auth.roles().list()).containsExactly(longest);
            assertThat(auth.users().list()).containsExactly(longest);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void learner_isPromotedAndRemoved() throws IOException {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1, Timeouts.STABLE_LEADER);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            Members members = etcd.members();
            Member first = members.leader();
            assertThat(members.list()).containsExactly(first);

            URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
            Member added = members.addLearner(peer.toString());
            assertThat(added.isLearner()).isTrue();
            assertThat(added.hasStarted()).isFalse();
            assertRefused(() -> members.promote(added.id()), Reason.OTHER, "retry once it has caught up");

            URI learner = cluster.join(peer, Timeouts.STABLE_LEADER).endpoint();
            await().ignoreExceptionsInstanceOf(RefusedException.class).until(() -> {
                members.promote(added.id());
                return true;
            });
            members.promote(added.id()); // C16
            assertThat(etcd.maintenance().status(learner).memberId()).isEqualTo(added.id());

            members.moveLeader(added.id());
            assertThat(members.leader().id()).isEqualTo(added.id());
            members.moveLeader(first.id()); // This must work even though the client's only endpoint is now a follower.
            assertThat(members.leader()).isEqualTo(first);

            members.update(added.id(), peer.toString());
            members.remove(added.id());
            assertThat(members.list()).containsExactly(first);
            assertRefused(() -> members.remove(added.id()), Reason.NOT_FOUND, "member not found");
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void listAtOneMember_withoutQuorum_returnsAllMembers() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 2);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            URI survivor = cluster.members().get(0).endpoint();
            URI stopped = cluster.members().get(1).endpoint();
            cluster.member(stopped).kill();
            await().until(() -> etcd.maintenance().status(survivor).leaderId().equals("0"));

            assertThat(etcd.members().list(survivor))
                    .flatExtracting(Member::peerUrls)
                    .containsExactlyInAnyOrder(
                            cluster.member(survivor).peer(),
                            cluster.member(stopped).peer());
            assertThatThrownBy(() -> etcd.members().list(stopped)).isInstanceOf(ClusterException.class);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void addedMember_isAVoterThatHasNotStarted() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));

            String id = etcd.members().add(peer.toString()).id();

            assertThat(etcd.members().list(cluster.members().get(0).endpoint()))
                    .contains(Member.of(id, "", List.of(peer), List.of(), false));
        }
    }

    @Test // F10
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void operationOnOneMember_getsCredentialsOnlyInItsCluster() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 2, Timeouts.STABLE_LEADER);
                RealEtcd other = RealEtcd.startVersion(VERSION, 1);
                EtcdClient open = client(cluster.endpoints()).build();
                EtcdClient root = client(cluster.endpoints()[0])
                        .credentials("root", "rootpw")
                        .build();
                EtcdClient foreign = client(other.endpoints()).build()) {
            addUsers(open.auth());
            addUsers(foreign.auth());
            open.auth().enable();
            foreign.auth().enable();

            root.maintenance().defragment(cluster.members().get(1).endpoint());
            assertRefused(
                    () -> root.maintenance().defragment(other.members().get(0).endpoint()),
                    Reason.PERMISSION_DENIED,
                    "user name is empty");
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void membersWithTheSameData_haveTheSameHash() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 3, Timeouts.STABLE_LEADER);
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            Maintenance maintenance = etcd.maintenance();
            List<URI> members =
                    cluster.members().stream().map(RealEtcd.Member::endpoint).toList();
            long first = etcd.kv().put("a", "1").header().revision();
            awaitRevision(etcd, cluster, first);
            KvHash before = maintenance.hashKv(members.get(0), first);
            long last = etcd.kv().put("a", "2").header().revision();
            awaitRevision(etcd, cluster, last);

            assertThat(members)
                    .extracting(member -> maintenance.hashKv(member, first))
                    .containsOnly(before);
            assertThat(members)
                    .extracting(maintenance::hashKv)
                    .allMatch(hash -> hash.revision() == last && hash.hash() != before.hash())
                    .containsOnly(maintenance.hashKv(members.get(0), last));
            assertRefused(() -> maintenance.hashKv(members.get(0), last + 1), Reason.OTHER, "future revision");
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void fullDatabase_isUsableAfterCompactionAndDisarm() {
        try (RealEtcd cluster = RealEtcd.startVersion(VERSION, 1, "--quota-backend-bytes=" + (8 << 20));
                EtcdClient etcd = client(cluster.endpoints()).build()) {
            Bytes value = Bytes.of(new byte[1 << 20]);
            assertRefused(
                    () -> {
                        for (int i = 0; i < 20; i++) {
                            etcd.kv().put("a", value);
                        }
                    },
                    Reason.OUT_OF_SPACE,
                    "disarm");
            Maintenance maintenance = etcd.maintenance();
            assertThat(maintenance.alarms())
                    .singleElement()
                    .extracting(Alarm::type)
                    .isEqualTo(Alarm.Type.NO_SPACE);

            URI endpoint = cluster.members().get(0).endpoint();
            Maintenance.Status full = maintenance.status(endpoint);
            assertThat(full.errors()).isNotEmpty();
            assertThat(full.dbSizeQuota()).isEqualTo(List.of("3.4", "3.5").contains(VERSION) ? 0 : 8 << 20);
            assertThat(full.raftTerm()).isPositive();
            assertThat(full.raftIndex()).isGreaterThanOrEqualTo(full.raftAppliedIndex());
            assertThat(full.raftAppliedIndex()).isGreaterThan(full.revision() - 2);
            maintenance.compact(full.revision());
            maintenance.defragment(endpoint);
            maintenance.alarms().forEach(maintenance::disarm);

            assertThat(maintenance.status(endpoint).dbSize()).isLessThan(full.dbSize() / 2);
            etcd.kv().put("a", "1");
            assertRefused(() -> maintenance.compact(full.revision()), Reason.COMPACTED, "compacted");
        }
    }

    /** Waits until every member has applied the revision. A write returns as soon as one member has applied it. */
    static void awaitRevision(EtcdClient etcd, RealEtcd cluster, long revision) {
        await().until(() -> cluster.members().stream()
                .allMatch(member -> etcd.maintenance().status(member.endpoint()).revision() == revision));
    }

    private static void assertRefused(ThrowingCallable call, Reason reason, String part) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason))
                .hasMessageContaining(part);
    }

    static EtcdClient.Builder client(String... endpoints) {
        return Timeouts.steady(V3Clients.builder()).endpoints(endpoints);
    }
}
