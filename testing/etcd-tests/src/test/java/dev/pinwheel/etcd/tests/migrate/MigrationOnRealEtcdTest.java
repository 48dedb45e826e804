package dev.pinwheel.etcd.tests.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.migrate.MigrationPlan;
import dev.pinwheel.etcd.migrate.V2Migration;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-etcd")
@Tag("more-etcd")
class MigrationOnRealEtcdTest {
    private static final List<String> NAMES = List.of(
            "a b", " ", "100%", "%2F", "a+b", "?x=1&y#z", "...", "a\nb", "\0", "\\\"", "ü😀", "a_b", "n".repeat(3_000));

    @Test
    void oddNamesArrive_andBinaryDataStaysInV2() {
        try (RealEtcd etcd = RealEtcd.startWithV2(1);
                EtcdV2Client v2 = Clients.v2(etcd);
                EtcdClient v3 = Clients.v3(etcd)) {
            NAMES.forEach(name -> v2.keys().set("/my äpp+/before/" + name, name));
            MigrationPlan plan = V2Migration.from(v2, "/my äpp+").to(v3).toPrefix("x/");
            try (V2Migration copy = plan.start()) {
                copy.awaitCaughtUp(Program.LIMIT);
                v2.call(RawRequest.of("PUT", "/v2/keys/my%20%C3%A4pp%2B/binary?value=%FF"));
                v2.call(RawRequest.of("PUT", "/v2/keys/my%20%C3%A4pp%2B/%FF?value=1"));
                NAMES.forEach(name -> v2.keys().set("/my äpp+/" + name + "/after", name));
                Awaitility.await()
                        .atMost(Program.LIMIT)
                        .until(() -> copy.progress().keysCopied() == 2L * NAMES.size());
            }

            for (String name : NAMES) {
                assertThat(v3.kv().get("x/before/" + name)).map(KeyValue::value).contains(name);
                assertThat(v3.kv().get("x/" + name + "/after"))
                        .map(KeyValue::value)
                        .contains(name);
            }
            assertThat(plan.verify().unreadable()).containsExactly("/my äpp+/binary", "/my äpp+/\uFFFD");
            assertThat(plan.deleteSource()).hasToString(2 * NAMES.size() + " keys deleted from v2, 2 paths left");
        }
    }

    @Test
    @Tag("slow")
    void batchesFitTheLimits_andTooLargeAValueIsNamed() {
        try (RealEtcd etcd = RealEtcd.startWithV2(1, "--max-request-bytes=100000", "--max-txn-ops=8");
                EtcdV2Client v2 = Clients.v2(etcd);
                EtcdClient v3 = Clients.v3(etcd)) {
            IntStream.range(0, 40).forEach(i -> v2.keys().set("/app/" + i, "v".repeat(i < 8 ? 90_000 : 1)));
            MigrationPlan plan = V2Migration.from(v2, "/app").to(v3);
            // The first size exceeds etcd's request limit, and the second exceeds gRPC's message limit.
            for (int length : List.of(200_000, 3_000_000)) {
                v2.keys().set("/app/large", "v".repeat(length));
                try (V2Migration copy = plan.start()) {
                    assertThatThrownBy(() -> copy.awaitCaughtUp(Program.LIMIT))
                            .hasMessageContaining("/app/large is too large");
                }
            }

            assertThat(plan.verify().missing()).containsExactly("/app/large");
        }
    }

    @Test
    @Tag("slow")
    void eachSide_hasItsOwnCertificatesAndUser(@TempDir Path dir) throws Exception {
        Path a = dir.resolve("a");
        Path b = dir.resolve("b");
        try (RealEtcdCommand source = RealEtcdCommand.start(
                        EtcdVersions.BEFORE_UPGRADE, "--tls", a.toString(), "--client-cert-auth");
                RealEtcdCommand target = RealEtcdCommand.start(EtcdVersions.V3, "--tls", b.toString(), "--auth");
                EtcdV2Client v2 = Clients.patient(EtcdV2Client.builder())
                        .endpoints(source.endpoints())
                        .tls(tls(a))
                        .build();
                EtcdClient v3 = Clients.patient(EtcdClient.builder())
                        .endpoints(target.endpoints())
                        .tls(tls(b))
                        .credentials("root", "root")
                        .build()) {
            v2.keys().set("/team/app/a", "secret value");
            v2.auth().roles().add("guest");
            v2.auth().roles().add("app");
            v2.auth().roles().grant("app", PermissionType.READ_WRITE, "/team/app*");
            v2.auth().users().add("app", "secret2", "app");
            v2.auth().users().add("root", "other");
            v2.auth().enable();
            v3.auth().roles().add("app");
            v3.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("/team/app/"));
            v3.auth().roles().grant("app", PermissionType.READ_WRITE, KeyRange.prefix("pinwheel/migrate-v2/"));
            v3.auth().users().add("app", "secret3");
            v3.auth().users().grant("app", "app");
            List<String> options = new ArrayList<>(List.of("--from=/team/app"));
            options.addAll(side("--", source, a, "secret2"));
            options.addAll(side("--to-", target, b, "secret, but wrong"));

            assertThat(Program.migrateFewKeys(dir, options).expect(3))
                    .contains("--to-password-file")
                    .doesNotContain("secret");
            Files.writeString(b.resolve("password"), "\uFEFFsecret3\r\n");
            assertThat(Program.migrateFewKeys(dir, options).stopWhenCaughtUp())
                    .containsPattern("stopped after .*: 1 keys copied")
                    .doesNotContain("secret");
            Program.migrateFewKeys(dir, options, "--verify").expect(0);
            Program.migrateFewKeys(dir, options, "--delete-source").expect(0);
            assertThat(v3.kv().get("/team/app/a")).map(KeyValue::value).contains("secret value");
        }
    }

    private static Tls tls(Path dir) {
        return Tls.trusting(dir.resolve("ca.pem"))
                .withClientCertificate(dir.resolve("client.pem"), dir.resolve("client-key.pem"));
    }

    private static List<String> side(String side, RealEtcdCommand etcd, Path dir, String password) throws IOException {
        return List.of(
                side + "endpoints=" + etcd.endpoints().get(0),
                side + "cacert=" + dir.resolve("ca.pem"),
                side + "cert=" + dir.resolve("client.pem"),
                side + "key=" + dir.resolve("client-key.pem"),
                side + "user=app",
                side + "password-file=" + Files.writeString(dir.resolve("password"), password + "\n"));
    }
}
