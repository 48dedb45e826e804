package dev.pinwheel.etcd.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks that a user's password takes precedence over root's client certificate. Every action uses a new client, to
 * verify that this holds from the very first request.
 */
@Tag("real-etcd")
class CredentialsWithCertificateTest {

    /** The tests share this directory, so that {@code bin/real-etcd} generates the certificates only once. */
    @TempDir
    private static Path dir;

    @ParameterizedTest // K4
    @FieldSource(EtcdVersions.EACH_VERSION)
    @Tag("slow")
    void credentials_countInsteadOfTheCertificate(String version) {
        try (RealEtcdCommand cluster = RealEtcdCommand.start(version, "--tls", dir.toString(), "--client-cert-auth")) {
            run(cluster, "root", "secret", etcd -> {
                etcd.kv().put("shop", "written while authentication is off");
                etcd.auth().roles().add("shop");
                etcd.auth().roles().grant("shop", PermissionType.READ_WRITE, KeyRange.prefix("shop"));
                for (String user : new String[] {"shop", "root"}) {
                    etcd.auth().users().add(user, "secret");
                    etcd.auth().users().grant(user, user);
                }
                etcd.auth().enable();
            });

            assertThat(refusal(cluster, "secret", etcd -> etcd.kv().put("other", "")))
                    .isEqualTo(Reason.PERMISSION_DENIED);
            assertThat(refusal(cluster, "secret", etcd -> watch(etcd, "other"))).isEqualTo(Reason.PERMISSION_DENIED);
            assertThat(refusal(cluster, "wrong", etcd -> etcd.kv().get("shop"))).isEqualTo(Reason.WRONG_PASSWORD);
            run(cluster, "shop", "secret", etcd -> watch(etcd, "shop"));
            run(
                    cluster,
                    "shop",
                    "secret",
                    etcd -> etcd.locks().acquire("shop/lock").close());
            run(cluster, "root", "secret", etcd -> etcd.maintenance().snapshot(dir.resolve("snapshot")));
        }
    }

    private static void watch(EtcdClient etcd, String key) {
        try (Watcher watcher = etcd.kv().watch(KeyRange.key(key), WatchOptions.after(1))) {
            assertThat(watcher.next(Duration.ofSeconds(30))).isPresent();
        }
    }

    private Reason refusal(RealEtcdCommand cluster, String password, Consumer<EtcdClient> action) {
        RefusedException refused =
                catchThrowableOfType(RefusedException.class, () -> run(cluster, "shop", password, action));
        assertThat(refused).as("the refusal").isNotNull();
        return refused.reason();
    }

    private void run(RealEtcdCommand cluster, String user, String password, Consumer<EtcdClient> action) {
        Tls tls = Tls.trusting(dir.resolve("ca.pem"))
                .withClientCertificate(dir.resolve("client.pem"), dir.resolve("client-key.pem"));
        try (EtcdClient etcd = Timeouts.steady(EtcdClient.builder())
                .transport("jdk")
                .endpoints(cluster.endpoints())
                .tls(tls)
                .credentials(user, password)
                .build()) {
            action.accept(etcd);
        }
    }
}
