package dev.pinwheel.etcd.tests.admin;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.examples.AdministrationExample;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.RunningApplication;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import dev.pinwheel.etcd.v3.kv.Get;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's recovery from a full database on a real etcd. */
@Tag("real-etcd")
@Tag("slow")
class FullDatabaseGuideTest {
    private static final int QUOTA = 16 << 20;
    private static final int VALUES_IN_QUOTA = 64;
    private static final Bytes VALUE = Bytes.of(new byte[QUOTA / VALUES_IN_QUOTA]);
    private static final String[] OPTIONS = {"--quota-backend-bytes=" + QUOTA, Timeouts.STABLE_LEADER};

    @Test
    void moreThanHalfInUse_everyMemberShrinks() {
        try (RealEtcd cluster = start(3);
                EtcdClient etcd = connect(cluster)) {
            RunningApplication application = RunningApplication.start(etcd);
            fill(etcd, VALUES_IN_QUOTA * 6 / 10);
            cluster.members().forEach(FullDatabaseGuideTest::awaitCompaction);
            String leader = etcd.members().leader().id();

            AdministrationExample.freeSpace(etcd);

            assertThat(cluster.members())
                    .map(member -> etcd.maintenance().status(member.endpoint()).dbSize())
                    .allSatisfy(size -> assertThat(size).isBetween(QUOTA * 5L / 10, QUOTA * 8L / 10));
            assertThat(etcd.members().leader().id()).isNotEqualTo(leader);
            assertAcceptsWrites(etcd);
            application.assertUndisturbed();
        }
    }

    @Test
    void historyIsAlreadyCompacted_writesWorkAgain() {
        try (RealEtcd cluster = start(1);
                EtcdClient etcd = connect(cluster)) {
            fill(etcd, 1);
            URI endpoint = cluster.members().get(0).endpoint();
            etcd.maintenance().compact(etcd.maintenance().status(endpoint).revision());

            AdministrationExample.freeSpace(etcd);

            assertAcceptsWrites(etcd);
        }
    }

    @Test
    void learnerHasNotStarted_bothExamplesSkipIt(@TempDir Path dir) {
        try (RealEtcd cluster = start(1);
                EtcdClient etcd = connect(cluster)) {
            etcd.members().addLearner("http://127.0.0.1:" + Ports.free(1).get(0));
            fill(etcd, 1);

            AdministrationExample.maintain(etcd, dir.resolve("etcd.db"));
            AdministrationExample.freeSpace(etcd);

            assertAcceptsWrites(etcd);
        }
    }

    @Test
    void runningLearnerIsRemoved_writesWorkAgain() throws IOException {
        try (RealEtcd cluster = start(1);
                EtcdClient etcd = connect(cluster)) {
            URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
            Member learner = etcd.members().addLearner(peer.toString());
            cluster.join(peer, OPTIONS);
            await().until(() -> etcd.members().list().stream().allMatch(Member::hasStarted));
            AdministrationExample.freeSpace(etcd); // etcd would refuse to defragment the learner.
            fill(etcd, 1);

            etcd.members().remove(learner.id());
            AdministrationExample.freeSpace(etcd);

            assertAcceptsWrites(etcd);
        }
    }

    private static RealEtcd start(int members) {
        return RealEtcd.startVersion(AdministrationTest.VERSION, members, OPTIONS);
    }

    private static EtcdClient connect(RealEtcd cluster) {
        return AdministrationTest.client(cluster.endpoints()).build();
    }

    /** Writes so many keys in turn, until etcd raises its alarm. */
    private static void fill(EtcdClient etcd, int keys) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 4 * VALUES_IN_QUOTA; i++) {
                        etcd.kv().put("data/" + (i % keys), VALUE);
                    }
                })
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        full -> assertThat(full.reason()).isEqualTo(RefusedException.Reason.OUT_OF_SPACE));
    }

    /** A compaction waits only for the member that responds. One that is defragmented too early would shrink less. */
    private static void awaitCompaction(RealEtcd.Member member) {
        try (EtcdClient etcd =
                AdministrationTest.client(member.endpoint().toString()).build()) {
            etcd.maintenance().compact(etcd.kv().get(Get.key("none")).header().revision());
        } catch (RefusedException refused) {
            // The member has finished the earlier compaction before it refuses this one.
            assertThat(refused.reason()).isEqualTo(RefusedException.Reason.COMPACTED);
        }
    }

    private static void assertAcceptsWrites(EtcdClient etcd) {
        for (int i = 0; i < 3; i++) {
            etcd.kv().put("data/0", VALUE);
        }
        assertThat(etcd.maintenance().alarms()).isEmpty();
    }
}
