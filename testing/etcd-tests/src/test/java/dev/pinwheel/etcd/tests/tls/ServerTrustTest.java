package dev.pinwheel.etcd.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.tls.ServerTls.ClientAuth;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.tests.support.EachTransport;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests certificate trust settings and key usages. OpenSSL generates the root CA, the intermediate CA and the server
 * certificates.
 */
@Tag("real-etcd") // The test needs the openssl program, so it runs with the real etcd tests.
@Tag("more-etcd")
class ServerTrustTest {
    private static final String CA = "-addext basicConstraints=critical,CA:true";

    @TempDir
    private static Path dir;

    @AutoClose
    private static EmbeddedEtcd etcd;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(dir.resolve("req.conf"), "[req]\ndistinguished_name=name\n[name]\n");
        issue("root", CA);
        issue("other", CA);
        issue("intermediate", CA + " -CA root -CAkey root.key");
        assertThat(openssl("req -config req.conf -x509 -key intermediate.key -subj /CN=intermediate -out reissued " + CA
                        + " -CA root -CAkey root.key"))
                .isTrue();
        etcd = startServer("server", "digitalSignature");
    }

    @ParameterizedTest
    @CsvSource({
        "root -trustout,                                       other marked, true",
        "root -setalias name,                                  other marked, true",
        "root -addtrust anyExtendedKeyUsage,                   other marked, true",
        "root -addreject emailProtection,                      other marked, true",
        "root -addtrust emailProtection -addtrust serverAuth,  other marked, true",
        "root -addtrust emailProtection,                       other marked, false",
        "root -addtrust serverAuth -addreject serverAuth,      other marked, false",
        "root -addreject anyExtendedKeyUsage,                  other marked, false",
        "root -addreject serverAuth,                           root marked,  true",
        "root -addreject serverAuth,                           other marked root, false",
        "other -addreject serverAuth,                          marked root,  true",
        "intermediate -addreject serverAuth,                   root marked,  false",
        "reissued -addreject serverAuth,                       root marked,  false",
        "reissued -addreject serverAuth,                       root intermediate marked, true"
    })
    void trustSettings_haveTheSameEffectAsInOpenSsl(String marking, String files, boolean isTrusted) throws Exception {
        assertThat(openssl("x509 -out marked -in " + marking)).isTrue();
        Tls tls = Tls.trusting(writeBundle(files));

        assertThat(openssl("verify -purpose sslserver -CAfile bundle -untrusted intermediate server"))
                .isEqualTo(isTrusted);
        if (isTrusted) {
            read(etcd, V3Clients.TRANSPORT, tls);
        } else {
            assertThatThrownBy(() -> read(etcd, V3Clients.TRANSPORT, tls))
                    .hasMessageContaining("not issued by a trusted CA");
        }
    }

    @Test
    void caTrustedOnlyForClients_stillVerifiesClients() throws Exception {
        assertThat(openssl("x509 -in other -out marked -addtrust clientAuth")).isTrue();
        X509Certificate[] chain =
                Tls.trusting(dir.resolve("other")).trustManager().getAcceptedIssuers();
        X509TrustManager manager = Tls.trusting(writeBundle("root marked")).trustManager();

        manager.checkClientTrusted(chain, "EC");
        assertThat(manager.getAcceptedIssuers()).contains(chain);
        assertThatThrownBy(() -> manager.checkServerTrusted(chain, "UNKNOWN")).isInstanceOf(CertificateException.class);
    }

    @ParameterizedTest
    @EachTransport
    void onlyCa_rejectedInAReloadedFile_isNoLongerTrusted(String transport) throws Exception {
        assertThat(openssl("x509 -in other -out marked -addreject serverAuth")).isTrue();
        Tls tls = Tls.trusting(writeBundle("root marked"));
        read(etcd, transport, tls);

        assertThat(openssl("x509 -in root -out bundle -addreject serverAuth")).isTrue();
        assertThatThrownBy(() -> read(etcd, transport, tls)).hasMessageContaining("not trusted for servers");

        writeBundle("root");
        read(etcd, transport, tls);
    }

    @ParameterizedTest
    @EachTransport
    void serverWithoutDigitalSignature_isExplained(String transport) throws Exception {
        try (EmbeddedEtcd server = startServer("unfit", "keyEncipherment")) {
            assertThatThrownBy(() -> read(server, transport, Tls.trusting(dir.resolve("root"))))
                    .hasMessageContainingAll(
                            "the server's certificate lacks the key usage digitalSignature", "Reissue");
        }
    }

    private static void read(EmbeddedEtcd server, String transport, Tls tls) {
        try (EtcdClient client = V3Clients.builder()
                .transport(transport)
                .endpoints(server.endpoints().get(0).toString())
                .tls(tls)
                .build()) {
            assertThat(client.kv().get("missing")).isEmpty();
        }
    }

    private static Path writeBundle(String files) throws IOException {
        StringBuilder bundle = new StringBuilder();
        for (String file : files.split(" ", -1)) {
            bundle.append(Files.readString(dir.resolve(file)));
        }
        return Files.writeString(dir.resolve("bundle"), bundle);
    }

    private static EmbeddedEtcd startServer(String name, String keyUsage) throws Exception {
        issue(
                name,
                "-CA intermediate -CAkey intermediate.key -addext subjectAltName=IP:127.0.0.1 -addext keyUsage="
                        + keyUsage);
        assertThat(openssl("pkcs12 -export -out store -passout pass:secret -certfile intermediate -in " + name
                        + " -inkey " + name + ".key"))
                .isTrue();
        char[] password = "secret".toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(KeyStore.getInstance(dir.resolve("store").toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return EmbeddedEtcd.builder()
                .tls(new ServerTls(context, ClientAuth.NONE))
                .start();
    }

    private static void issue(String name, String options) throws Exception {
        String request = "req -config req.conf -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 " + options;
        assertThat(openssl(request + " -subj /CN=" + name + " -out " + name + " -keyout " + name + ".key"))
                .as("issuing %s, which needs OpenSSL 3", name)
                .isTrue();
    }

    /** Returns whether the command succeeded. */
    private static boolean openssl(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(Programs.require("openssl")));
        command.addAll(List.of(arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor() == 0;
    }
}
