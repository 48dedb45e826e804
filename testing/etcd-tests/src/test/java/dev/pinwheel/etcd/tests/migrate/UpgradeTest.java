package dev.pinwheel.etcd.tests.migrate;

import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which kinds of leftover v2 data prevent etcd 3.6 from starting, as listed in docs/migration/v2-to-v3.md. */
@Tag("real-etcd")
@Tag("full")
class UpgradeTest {

    @ParameterizedTest
    @CsvSource({
        "empty directory, true, custom content",
        "hidden key in a directory, true, custom content",
        "user, true, custom content",
        "role, true, custom content",
        "hidden key in the root, true, ''",
        "removed users and roles, true, ''",
        "deleted key, true, ''",
        "deleted key, false, v2 WAL"
    })
    void leftovers_blockStartupAsEtcdutlPredicts(String remains, boolean hasSnapshot, String error, @TempDir Path dir)
            throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion("3.5", 1, "--enable-v2")) {
            try (EtcdV2Client v2 = Clients.v2(etcd)) {
                leave(remains, v2);
            }
            Upgrade upgrade = new Upgrade(etcd, dir);
            RealEtcd.Member member = etcd.members().get(0);
            List<String> before = List.copyOf(member.command());
            if (hasSnapshot) {
                upgrade.writeSnapshots();
            }
            member.terminate();

            upgrade.check(member).expect(error.isEmpty() ? 0 : 1);
            upgrade.useNewVersion(member);
            try (Program started = Program.start(dir, member.command())) {
                started.awaitOutput(
                        error.isEmpty() ? "ready to serve client requests" : "detected disallowed " + error);
            }
            if (!error.isEmpty()) { // Rolling back to 3.5 must still work after the failed start.
                member.command().clear();
                member.command().addAll(before);
                upgrade.restart(member);
            }
        }
    }

    private static void leave(String remains, EtcdV2Client v2) {
        switch (remains) {
            case "empty directory" -> v2.keys().makeDir("/app");
            case "hidden key in a directory" -> v2.keys().set("/app/_x", "1");
            case "hidden key in the root" -> v2.keys().set("/_x/a", "1");
            case "user" -> v2.auth().users().add("app", "secret");
            case "role" -> v2.auth().roles().add("app");
            case "deleted key" ->
                v2.keys().delete(v2.keys().set("/a", "1").node().key());
            default -> {
                v2.auth().users().add("root", "secret");
                v2.auth().enable();
                try (EtcdV2Client root = Clients.patient(EtcdV2Client.builder())
                        .endpoints(v2.endpoints())
                        .credentials("root", "secret")
                        .build()) {
                    root.auth().disable();
                }
                v2.auth().users().remove("root");
                v2.auth().roles().remove("guest");
            }
        }
    }
}
