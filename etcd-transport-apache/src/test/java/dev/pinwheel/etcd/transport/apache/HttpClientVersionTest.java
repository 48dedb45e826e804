package dev.pinwheel.etcd.transport.apache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.spi.support.StackVersions;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hc.client5.http.HttpRoute;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpClientVersionTest {
    private static final String CLIENT = "org.apache.httpcomponents.client5:httpclient5";
    private static final String CORE = "org.apache.httpcomponents.core5:httpcore5";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"5.5, 5.3.4", "5.5.2, 5.4", "5.6.5, 5.4.4"})
    void supportedVersions_areAccepted(String client, String core) throws Exception {
        try (URLClassLoader loader = classPathWith(client, core)) {
            assertThatCode(() -> HttpClientVersion.check(loader)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5.4.4, 5.3.4, '" + CLIENT + " has the version 5.4.4 on the class path, but this transport needs 5.5 to 5.6'",
        "5.7, 5.5, '" + CLIENT + " has the version 5.7 on the class path, but this transport needs 5.5 to 5.6'",
        "5.6.5, 5.3.4, '" + CORE + " has the version 5.3.4 on the class path, but httpclient5 5.6.5 needs 5.4'"
    })
    void anotherVersion_isRefused(String client, String core, String message) throws Exception {
        try (URLClassLoader loader = classPathWith(client, core)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> HttpClientVersion.check(loader))
                    .withMessageStartingWith(message);
        }
    }

    /** Testcontainers brings such a copy. */
    @Test
    void relocatedCopyEarlierOnThePath_isIgnored() throws Exception {
        describe(CLIENT, "5.0.3");
        URL copy = directory.toUri().toURL();
        URL own = HttpRoute.class.getProtectionDomain().getCodeSource().getLocation();
        URL renamed = Files.copy(Path.of(own.toURI()), directory.resolve("renamed.jar"))
                .toUri()
                .toURL();
        try (URLClassLoader usual = new URLClassLoader(new URL[] {copy, own}, null);
                URLClassLoader ambiguous = new URLClassLoader(new URL[] {copy, renamed}, null)) {
            assertThat(own.getPath()).contains(StackVersions.find(CLIENT, usual).orElseThrow());
            assertThat(StackVersions.find(CLIENT, ambiguous)).isEmpty();
        }
    }

    @Test
    void unknownVersion_isAccepted() throws Exception {
        try (URLClassLoader loader = new URLClassLoader(new URL[0], null)) {
            assertThatCode(() -> HttpClientVersion.check(loader)).doesNotThrowAnyException();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "stack.version", matches = ".+")
    void theTestsRunOnTheVersionThatTheBuildWants() {
        assertThat(StackVersions.find(CLIENT, HttpClientVersionTest.class.getClassLoader()))
                .contains(System.getProperty("stack.version"));
    }

    private URLClassLoader classPathWith(String client, String core) throws IOException {
        describe(CLIENT, client);
        describe(CORE, core);
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, null);
    }

    private void describe(String artifact, String version) throws IOException {
        Path file = directory.resolve("META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "version=" + version + "\n");
    }
}
