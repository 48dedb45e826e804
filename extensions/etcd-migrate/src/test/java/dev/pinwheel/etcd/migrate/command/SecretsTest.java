package dev.pinwheel.etcd.migrate.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the command never prints secrets, and does not send them unencrypted if it has TLS options. */
class SecretsTest {
    private static final CertificateAuthority CA = CertificateAuthority.create();

    @AutoClose
    private static final EmbeddedEtcd ETCD = EmbeddedEtcd.start(1);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path dir;

    @BeforeEach
    void writeCa() throws IOException {
        Files.writeString(dir.resolve("ca.pem"), CA.certificatePem());
    }

    /** Omits --from, so that the command builds both clients but exits before sending a request. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--endpoints=http://HOST --to-endpoints=https://HOST --to-cacert=CA",
                "--endpoints=HOST --cacert=CA --to-endpoints=http://HOST"
            })
    void tlsOption_withHttpOnlyOnTheOtherSide_isAccepted(String options) {
        run(options.split(" ", -1));

        assertThat(errors()).contains("--from is required").doesNotContain("clear text");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --endpoints=http://HOST --cacert=CA                                | --endpoints    | --cacert
            --endpoints=https://HOST,HTTP://HOST --cacert=CA                   | --endpoints    | --cacert
            --endpoints=http://HOST --to-cacert=CA                             | --endpoints    | --to-cacert
            --endpoints=https://HOST --to-endpoints=http://HOST --to-cacert=CA | --to-endpoints | --to-cacert
            """)
    void tlsOptionForHttp_isRejected(String options, String endpoints, String tls) {
        int status = run((options + " --verify --from=/").split(" ", -1));

        assertThat(status).isEqualTo(2);
        assertThat(errors())
                .startsWith(endpoints + " has an http:// URL")
                .contains("Use https://, or omit " + tls)
                .doesNotContain("allowHttpEndpoints");
    }

    /**
     * A pasted key is an invalid path on Windows because it contains a newline. The NUL character triggers the same
     * error on every OS.
     */
    @ParameterizedTest(name = "{index}") // E9
    @ValueSource(strings = {"--key=", "--key=\0", "--key ", ""})
    void keyInPlaceOfAPath_isNotPrinted(String option) {
        int status =
                run("--endpoints=HOST", "--cacert=CA", "--cert=CA", option + "-----BEGIN PRIVATE KEY-----\ns3cret");

        assertThat(status).isEqualTo(2);
        assertThat(errors()).doesNotContain("s3cret");
    }

    @Test // E9
    void passwordThatIsNoValidPath_isNotPrinted() {
        assertThat(run("--endpoints=HOST", "--user=ann", "--password-file=s3cret\0"))
                .isEqualTo(2);
        assertThat(errors()).contains("--password-file").doesNotContain("s3cret");
    }

    private int run(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.replaceAll(word -> word.replace("HOST", ETCD.endpoints().get(0).getAuthority()));
        words.replaceAll(word -> word.replace("=CA", "=" + dir.resolve("ca.pem")));
        return MigrateCommand.run(
                words,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
