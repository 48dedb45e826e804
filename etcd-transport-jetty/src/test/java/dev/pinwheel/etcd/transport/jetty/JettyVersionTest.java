package dev.pinwheel.etcd.transport.jetty;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.spi.Http2;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JettyVersionTest {
    private static final String CLIENT = "org.eclipse.jetty:jetty-client";
    private static final String HTTP2 = "org.eclipse.jetty.http2:jetty-http2-client-transport";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"12.1.0, 12.1.0", "12.1.14, 12.1.14"})
    void supportedVersions_areAccepted(String client, String http2) throws Exception {
        try (URLClassLoader loader = classPathWith(client, http2)) {
            assertThatCode(() -> JettyVersion.check(Http2.OFF, loader)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "12.0.36, 12.1.14, " + CLIENT + " 12.0.36 is on the class path",
        "12.2.0, 12.2.0, -Dpinwheel.allowUntestedVersions=jetty:12.2.0",
        "12.1.14, 12.0.36, " + HTTP2 + " 12.0.36 is on the class path"
    })
    void anotherVersionOrAMixture_isRefused(String client, String http2, String message) throws Exception {
        try (URLClassLoader loader = classPathWith(client, http2)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> JettyVersion.check(Http2.OFF, loader))
                    .withMessageContaining(message);
        }
    }

    @Test
    void http2_needsANewerVersion() throws Exception {
        try (URLClassLoader loader = classPathWith("12.1.13", "12.1.13")) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> JettyVersion.check(Http2.PRIOR_KNOWLEDGE, loader))
                    .withMessageContaining("but HTTP/2 with this transport needs 12.1.14 or a later 12.1. ");
        }
    }

    @Test
    void unknownVersion_isAccepted() throws Exception {
        try (URLClassLoader loader = new URLClassLoader(new URL[0], null)) {
            assertThatCode(() -> JettyVersion.check(Http2.OFF, loader)).doesNotThrowAnyException();
        }
    }

    private URLClassLoader classPathWith(String client, String http2) throws IOException {
        describe(CLIENT, client);
        describe(HTTP2, http2);
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, null);
    }

    private void describe(String artifact, String version) throws IOException {
        Path file = directory.resolve("META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties");
        Files.createDirectories(file.getParent());
        Files.writeString(file, "version=" + version + "\n");
    }
}
