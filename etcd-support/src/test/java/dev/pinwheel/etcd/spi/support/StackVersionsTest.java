package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class StackVersionsTest {
    private static final String ALLOW = "pinwheel.allowUntestedVersions";
    private static final String ARTIFACT = "org.example:stack";

    @AfterEach
    void clearProperty() {
        System.clearProperty(ALLOW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"12.0.9", "12.0.36", "12.1", "12.1.14", "12.1.0-beta1", "12.1.15-SNAPSHOT"})
    void versionWithinTheRange_isAccepted(String version) {
        assertThatCode(() -> StackVersions.require(ARTIFACT, version, "this transport", "12.0.9", "12.1"))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"9.4.58.v20250814", "12", "12.0.8"})
    void olderVersion_isRejectedEvenIfListed(String version) {
        System.setProperty(ALLOW, "stack:" + version);
        assertThatIllegalStateException()
                .isThrownBy(() -> StackVersions.require(ARTIFACT, version, "this transport", "12.0.9", "12.1"))
                .withMessage(ARTIFACT + " " + version + " is on the class path, but this transport needs"
                        + " 12.0.9 to 12.1. Use another transport,"
                        + " or set the version in your build's dependency management");
    }

    @ParameterizedTest
    @CsvSource({
        "org.eclipse.jetty:jetty-client, jetty.version",
        "org.eclipse.jetty.http2:jetty-http2-client-transport, jetty.version",
        "org.apache.httpcomponents.client5:httpclient5, httpclient5.version",
        "org.apache.httpcomponents.core5:httpcore5, httpcore5.version"
    })
    void versionOfSpringBoot_isRefusedWithItsProperty(String artifact, String property) {
        assertThatIllegalStateException()
                .isThrownBy(() -> StackVersions.require(artifact, "12.0.36", "HTTP/2", "12.1.14", "12.1"))
                .withMessageEndingWith(". With Spring Boot's parent POM, set the " + property + " property");
    }

    @ParameterizedTest
    @ValueSource(strings = {"12.2.0-alpha1", "12.10.0", "13"})
    void newerVersion_isRejectedWithThreeWaysOut(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> StackVersions.require(ARTIFACT, version, "this transport", "12.0.9", "12.1"))
                .withMessage(ARTIFACT + " " + version + " is newer than the versions that this transport was tested"
                        + " with (12.0.9 to 12.1). Update Pinwheel, use transport(\"jdk\") for the v3 API,"
                        + " or run the TCK with this version and set -D" + ALLOW + "=stack:" + version);
    }

    @Test
    void newerVersionThatIsListed_isAcceptedWithWarning() {
        System.setProperty(ALLOW, "other:1, stack:12.2.1");
        List<String> logged = new ArrayList<>();
        Logger logger = Logger.getLogger("dev.pinwheel.etcd");
        logger.setFilter(line -> {
            logged.add(line.getLevel() + " " + line.getMessage());
            return false;
        });
        try {
            StackVersions.require(ARTIFACT + "-io", "12.2.1", "this transport", "12.0.9", "12.1");
        } finally {
            logger.setFilter(null);
        }
        assertThat(logged).singleElement().asString().contains("WARNING", "stack-io 12.2.1", ALLOW);
    }

    @ParameterizedTest
    @CsvSource({
        "12.2.0, 12.2.1",
        "12.2, 12.2.0",
        "12.2, 12.2.1",
        "12.2.9, 12.2.10",
        "13.0.0-alpha.1, 13.0.0-alpha.1",
        "13.0.0-alpha.1, 13.0.0"
    })
    void listedVersion_includesItsLaterPatchReleases(String listed, String version) {
        System.setProperty(ALLOW, "stack:" + listed);
        assertThatCode(() -> StackVersions.require(ARTIFACT, version, "this transport", "12.0.9", "12.1"))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "stack:12.2.10, 12.2.1",
        "stack:12.2.0, 12.3.0",
        "stack:12.2, 12.20.0",
        "stack:12.2.0, 13.2.0",
        "stack:13, 13.1",
        "stack:12.2.0, 12.2.0-alpha1",
        "other:12.2.1, 12.2.1",
        "stack5:12.2.1, 12.2.1"
    })
    void newerVersionThatNoEntryIncludes_isRejected(String listed, String version) {
        System.setProperty(ALLOW, listed);
        assertThatIllegalStateException()
                .isThrownBy(() -> StackVersions.require(ARTIFACT, version, "this transport", "12.0.9", "12.1"))
                .withMessageEndingWith(ALLOW + "=" + listed + ",stack:" + version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "12.2.1", "stack:12.*", "stack-io:12.2.1", ARTIFACT + ":12.2.1"})
    void malformedProperty_isRejected(String value) {
        System.setProperty(ALLOW, value);
        assertThatIllegalStateException()
                .isThrownBy(() -> StackVersions.require(ARTIFACT, "12.1", "this transport", "12.0.9", "12.1"))
                .withMessageContainingAll(ALLOW, value, "exact versions");
    }

    @Test
    void find_readsWhatMavenWroteIntoTheJar() {
        ClassLoader loader = StackVersionsTest.class.getClassLoader();
        assertThat(StackVersions.find("org.assertj:assertj-core", loader))
                .hasValueSatisfying(version -> assertThat(version).startsWith("3."));
        assertThat(StackVersions.find(ARTIFACT, loader)).isEmpty();
    }
}
