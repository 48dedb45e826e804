package dev.pinwheel.etcd.tests.admin;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.examples.AdministrationExample;
import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.Relay;
import dev.pinwheel.etcd.tests.support.RunningApplication;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Members.Member;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the administration guide on real etcd, both for routine maintenance and to recover a full database. */
@Tag("real-etcd")
@Tag("slow")
class FullDatabaseGuideTest {
    private static final int QUOTA = 16 << 20;
    private static final int VALUES_IN_QUOTA = 64;
    private static final Bytes VALUE = Bytes.of(new byte[QUOTA / VALUES_IN_QUOTA]);
    private static final String[] OPTIONS = {"--quota-backend-bytes=" + QUOTA, Timeouts.STABLE_LEADER};

    @Test
    void moreThanHalfInUse_everyMemberShrinks() throws InterruptedException {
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
    void historyIsAlreadyCompacted_writesWorkAgain() throws InterruptedException {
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
    void learnerHasNotStarted_bothExamplesSkipIt(@TempDir Path dir) throws InterruptedException {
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
    void runningLearnerIsRemoved_writesWorkAgain() throws IOException, InterruptedException {
        try (RealEtcd cluster = start(1);
                EtcdClient etcd = connect(cluster)) {
            Member learner = startLearner(cluster, etcd);
            fill(etcd, 1);

            etcd.members().remove(learner.id());
            AdministrationExample.freeSpace(etcd);

            assertAcceptsWrites(etcd);
        }
    }

    @Test
    void routineMaintenance_skipsLearner_andQuietWatchResumesWithoutGap() throws IOException, InterruptedException {
        // Quiet watches advance through progress requests, which the client can't rely on with Debian's etcd 3.4.23.
        try (RealEtcd cluster = RealEtcd.startVersion("3.6", 1, OPTIONS);
                Relay relay = Relay.to(cluster.members().get(0).endpoint());
                EtcdClient operator = connect(cluster);
                EtcdClient etcd = AdministrationTest.client(relay.endpoint()).build()) {
            startLearner(cluster, operator); // The example must skip it, because etcd won't defragment a learner.
            try (Watcher quiet = etcd.kv().watch(KeyRange.key("quiet"))) {
                operator.kv().put("quiet", "before");
                assertNextValue(quiet, "before");
                for (int i = 0; i < 5; i++) {
                    operator.kv().put("busy", "value " + i);
                }

                AdministrationExample.freeSpace(operator);
                // Force the watch to reconnect, as it would during the slow defragmentation of a large database.
                relay.switchTo(cluster.members().get(0).endpoint());

                operator.kv().put("quiet", "after");
                assertNextValue(quiet, "after");
            }
        }
    }

    private static void assertNextValue(Watcher watcher, String value) {
        WatchEvent event = watcher.next(Duration.ofSeconds(30)).orElseThrow();
        assertThat(((WatchEvent.Put) event).entry().value()).isEqualTo(value);
    }

    private static Member startLearner(RealEtcd cluster, EtcdClient etcd) throws IOException {
        URI peer = URI.create("http://127.0.0.1:" + Ports.free(1).get(0));
        Member learner = etcd.members().addLearner(peer.toString());
        cluster.join(peer, OPTIONS);
        await().until(() -> etcd.members().list().stream().allMatch(Member::hasStarted));
        return learner;
    }

    private static RealEtcd start(int members) {
        return RealEtcd.startVersion(AdministrationTest.VERSION, members, OPTIONS);
    }

    private static EtcdClient connect(RealEtcd cluster) {
        return AdministrationTest.client(cluster.endpoints()).build();
    }

    /** Keeps overwriting the given number of keys until the database is full. */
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

    /**
     * Compacts the history and waits for this member to finish. A compact call waits only for the member that handles
     * it, and a member that is defragmented while it is still compacting frees less space.
     */
    private static void awaitCompaction(RealEtcd.Member member) {
        try (EtcdClient etcd =
                AdministrationTest.client(member.endpoint().toString()).build()) {
            etcd.maintenance().compact(etcd.kv().get(Get.key("none")).header().revision());
        } catch (RefusedException refused) {
            // A member rejects a repeated compaction only after it has finished the earlier one.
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
