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
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
class HttpClientVersionTest {
    private static final String CLIENT = "org.apache.httpcomponents.client5:httpclient5";
    private static final String CORE = "org.apache.httpcomponents.core5:httpcore5";
    private static final String H2 = "org.apache.httpcomponents.core5:httpcore5-h2";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"5.6.5, 5.4.4", "5.6.6, 5.5", "5.7, 5.5.1"})
    void supportedVersions_areAccepted(String client, String core) throws Exception {
        try (URLClassLoader loader = classPathWith(client, core, core)) {
            assertThatCode(() -> HttpClientVersion.check(loader)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5.5.2, 5.3.6, '" + CLIENT + " 5.5.2 is on the class path, but this transport needs 5.6.5 to 5.7'",
        "5.6.4, 5.4.4, '" + CLIENT + " 5.6.4 is on the class path, but this transport needs 5.6.5 to 5.7'",
        "5.8, 5.5, '" + CLIENT + " 5.8 is newer than'",
        "5.6.5, 5.4.3, '" + CORE + " 5.4.3 is on the class path, but httpclient5 5.6.5 needs 5.4.4 to 5.5'",
        "5.7, 5.4.4, '" + CORE + " 5.4.4 is on the class path, but httpclient5 5.7 needs 5.5'",
        "5.6.5, 5.6, '" + CORE + " 5.6 is newer than'"
    })
    void anotherVersion_isRefused(String client, String core, String message) throws Exception {
        try (URLClassLoader loader = classPathWith(client, core, core)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> HttpClientVersion.check(loader))
                    .withMessageStartingWith(message);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5.5.1, '" + CORE + " 5.4.4 is on the class path, but httpcore5-h2 5.5.1 needs 5.5. '",
        "5.4.3, '" + H2 + " 5.4.3 is on the class path, but this transport needs 5.4.4 to 5.5. '"
    })
    void h2ThatDoesNotMatch_isRefused(String h2, String message) throws Exception {
        try (URLClassLoader loader = classPathWith("5.6.5", "5.4.4", h2)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> HttpClientVersion.check(loader))
                    .withMessageStartingWith(message);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5.8, 5.6, 5.6, ''",
        "5.7, 5.5, 5.7, httpcore5-h2 5.7 is newer than",
        "5.8, 5.4.4, 5.4.4, httpclient5 5.8 needs 5.5",
        "5.6.5, 5.4.4, 5.6, httpcore5-h2 5.6 needs 5.5"
    })
    void untestedVersionsAllowed_brokenCombinationsAreStillRejected(String client, String core, String h2, String error)
            throws Exception {
        System.setProperty("pinwheel.allowUntestedVersions", "httpclient5:5.8,httpcore5:5.6,httpcore5:5.4.4");
        try (URLClassLoader loader = classPathWith(client, core, h2)) {
            var result = assertThatCode(() -> HttpClientVersion.check(loader));
            if (error.isEmpty()) {
                result.doesNotThrowAnyException();
            } else {
                result.hasMessageContaining(error);
            }
        } finally {
            System.clearProperty("pinwheel.allowUntestedVersions");
        }
    }

    /** Testcontainers bundles a shaded copy of HttpClient, whose version must not be mistaken for the real one. */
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
        assertThat(StackVersions.find(H2, HttpClientVersionTest.class.getClassLoader()))
                .contains(System.getProperty("stack.core.version"));
    }

    private URLClassLoader classPathWith(String client, String core, String h2) throws IOException {
        describe(CLIENT, client);
        describe(CORE, core);
        describe(H2, h2);
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, null);
    }

    private void describe(String artifact, String version) throws IOException {
        Path file = directory.resolve("META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "version=" + version + "\n");
    }
}
