package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.migrate.command.Printed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command advises no methods of the client. {@link TlsAdviceTest} has the failures of TLS. */
class OptionNamesTest extends WithCluster {

    @Test
    void userInAnEndpoint_namesTheOptions() {
        URI endpoint = URI.create("http://me:secret@" + etcd.endpoints().get(0).getAuthority());

        assertThat(new Command(endpoint, "--check-upgrade").output())
                .contains("give --user and --password-file")
                .doesNotContain("credentials(");
    }

    @Test
    void missingOrWrongLogin_namesTheOptions(@TempDir Path dir) throws IOException {
        set("a=1");
        v3.auth().users().add("root", "secret");
        v3.auth().roles().add("root");
        v3.auth().users().grant("root", "root");
        v3.auth().enable();
        Path password = Files.writeString(dir.resolve("password"), "wrong");

        assertThat(run("--from=/app").output()).contains("give --to-user").doesNotContain("credentials");
        assertThat(run("--from=/app", "--to-user=root", "--to-password-file=" + password)
                        .output())
                .contains("check --to-user")
                .doesNotContain("credentials");
    }

    @ParameterizedTest
    @CsvSource({
        "; exactlyOnce() avoids this, exactlyOnce",
        "; exactlyOnce() needs up to 3 of them, exactlyOnce",
        "; raise it in the builder if such a response is right, builder",
        "behind other calls of this client (see maxConcurrentCalls), maxConcurrentCalls"
    })
    void adviceThatNoOptionCanFollow_isNotPrinted(String advice, String word) {
        Progress waiting = Progress.START.withProblem(Optional.of("the cause " + advice));

        assertThat(Printed.progressAndSummary(waiting)).contains("the cause").doesNotContain(word);
    }
}
