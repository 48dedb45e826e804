package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;

/** Checks that warnings from the config import reach the user, even though it runs before Boot sets up logging. */
@Tag("slow")
class ImportWarningsTest extends ApplicationFixture {
    private final CertificateAuthority ca = CertificateAuthority.create();
    private final Identity expired = ca.issue(CertificateSpec.client("app").expired());
    private final String expiry = "key.alias \"orders\" expired at "
            + expired.certificate().getNotAfter().toInstant();

    @AutoClose
    private final EmbeddedEtcd secure =
            EmbeddedEtcd.builder().members(1).tls(ca.mutualTls()).start();

    @Test
    void expiredAlias_isInTheReportOfARequiredImport(@TempDir Path dir, CapturedOutput output) throws Exception {
        assertStartFails(output, List.of(expiry), withAlias(expired, IMPORT, dir));
        assertThat(output).doesNotContain("Start etcd");
    }

    @Test
    void expiredAlias_isLoggedForAnOptionalImport(@TempDir Path dir, CapturedOutput output) throws Exception {
        start(withAlias(expired, OPTIONAL_IMPORT, dir));

        assertThat(output).containsOnlyOnce(expiry);
    }

    @Test
    void fallbackToAnotherKey_isInTheReportOfAnIncompleteImport(@TempDir Path dir, CapturedOutput output)
            throws Exception {
        Identity foreign = CertificateAuthority.create().issue(CertificateSpec.client("app"));

        assertStartFails(output, List.of("has no key", "presents CN=other"), withAlias(foreign, IMPORT, dir));
    }

    @Test
    void failureBeforeTheContextIsPrepared_keepsTheWarnings(CapturedOutput output) {
        member.kill();

        assertThatThrownBy(() -> start(OPTIONAL_IMPORT, "spring.main.lazy-initialization=${from.etcd}"))
                .hasStackTraceContaining("spring.main");

        assertThat(output).containsOnlyOnce("starting without the optional configuration");
    }

    /**
     * Returns the properties for an SSL bundle with two keys: {@code named}, which the alias selects, and a valid one.
     */
    private String[] withAlias(Identity named, String importProperty, Path dir) throws Exception {
        char[] password = SECRET.toCharArray();
        Identity other = ca.issue(CertificateSpec.client("other"));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", ca.certificate());
        store.setKeyEntry("orders", named.privateKey(), password, new Certificate[] {named.certificate()});
        store.setKeyEntry("other", other.privateKey(), password, new Certificate[] {other.certificate()});
        Path file = dir.resolve("keys.jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        String bundle = "spring.ssl.bundle.jks.etcd.";
        return new String[] {
            importProperty,
            "pinwheel.etcd.endpoints=" + secure.endpoints().get(0),
            "pinwheel.etcd.config.watch=false",
            "pinwheel.etcd.ssl.bundle=etcd",
            bundle + "key.alias=orders",
            bundle + "keystore.location=" + file.toUri(),
            bundle + "keystore.password=" + SECRET,
            bundle + "truststore.location=" + file.toUri()
        };
    }
}
