package dev.pinwheel.etcd.tests.migrate;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/** Upgrades a cluster from etcd 3.5 to 3.6, following docs/migration/v2-to-v3.md. */
record Upgrade(RealEtcd etcd, Path dir) {
    private static final String V2 = "--enable-v2";
    private static final int SNAPSHOT_COUNT = 100;
    private static final String SNAPSHOTS = "--snapshot-count=" + SNAPSHOT_COUNT;

    void run() throws Exception {
        writeSnapshots();
        for (RealEtcd.Member member : etcd.members()) {
            member.terminate();
            check(member).expect(0);
            useNewVersion(member);
            restart(member);
        }
    }

    void writeSnapshots() throws Exception {
        for (RealEtcd.Member member : etcd.members()) {
            member.terminate();
            member.command().remove(V2);
            member.command().add(SNAPSHOTS);
            restart(member);
        }
        for (int i = 0; i <= SNAPSHOT_COUNT; i++) {
            etcdctl(String.join(",", etcd.endpoints()), "del", "pinwheel/migrate-v2/none")
                    .expect(0);
        }
    }

    Program check(RealEtcd.Member member) throws IOException {
        String data = member.command().stream()
                .filter(option -> option.startsWith("--data-dir"))
                .findFirst()
                .orElseThrow();
        return Program.start(dir, List.of(Programs.require("etcdutl", "3.5"), "check", "v2store", data));
    }

    void useNewVersion(RealEtcd.Member member) {
        member.command().removeAll(List.of(V2, SNAPSHOTS));
        member.command().set(0, Programs.require("etcd", "3.6"));
    }

    /** Starts a member, and waits until it is healthy. */
    void restart(RealEtcd.Member member) {
        member.restart();
        Awaitility.await()
                .atMost(Program.LIMIT)
                .untilAsserted(() -> etcdctl(member.endpoint().toString(), "endpoint", "health")
                        .expect(0));
    }

    private Program etcdctl(String endpoints, String verb, String argument) throws IOException {
        return Program.start(
                dir, List.of(Programs.require("etcdctl", "3.5"), "--endpoints=" + endpoints, verb, argument));
    }
}
