package dev.pinwheel.etcd.tests.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.examples.Quickstart;
import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

class QuickstartTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.support.Transports#SELECTED")
    void withoutEndpoints_showsV3OnEmbeddedMembers(String transport) {
        int code = run("--transport", transport);

        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(code).isZero();
        assertThat(out.toString(UTF_8))
                .contains("quickstart/greeting has the value hello, version 1")
                .contains("the read is now stale: putIfUnchanged returned false")
                .containsSubsequence("# Deliberate error 1 of 2", "Caught RefusedException, as expected")
                .containsSubsequence("# Deliberate error 2 of 2", "Caught ClusterException, as expected")
                .contains("quickstart/greeting = hello again, at revision")
                .contains("held: true, fencing token")
                .contains("(2 of 2 endpoints tried, outcome NOT_APPLIED)")
                .contains("# Killing the client's preferred member: http://127.0.0.1:")
                .contains("The next read failed over to another member: hello again");
        Matcher preferred = Pattern.compile("(?s)preferred member: (http://\\S+).*The client now prefers (http://\\S+)")
                .matcher(out.toString(UTF_8));
        assertThat(preferred.find()).isTrue();
        assertThat(preferred.group(2)).isNotEqualTo(preferred.group(1));
    }

    @Test
    @Tag("real-time") // On a slow machine, a v2 write could exceed the quickstart's default response timeout.
    void v2_showsFailoverOnEmbeddedMembers() {
        int code = run("--api", "v2", "--transport", "jetty");

        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(code).isZero();
        assertThat(out.toString(UTF_8))
                .contains("/foo has the value bar")
                .containsSubsequence("# Deliberate error 1 of 2", "Caught KeysException, as expected")
                .containsSubsequence("# Deliberate error 2 of 2", "Caught ClusterException, as expected")
                .contains("Key not found: /quickstart (code 100")
                .contains("isKeyNotFound: true")
                .contains("PUT /v2/keys/foo failed (2 of 2 endpoints tried, outcome NOT_APPLIED)")
                .contains("  1. http://127.0.0.1:")
                .contains("  2. http://127.0.0.1:")
                .contains("# Killing the client's preferred member: http://127.0.0.1:")
                .contains("The next read failed over to another member: action get")
                .contains("The following write went straight to a healthy member: action set");
    }

    @Test
    @Tag("real-time")
    void verbose_showsClientEvents() {
        assertThat(run("--verbose", "--transport", "jetty")).isZero();

        // Events are printed on another thread, so they can appear after the next section's heading.
        assertThat(out.toString(UTF_8))
                .containsSubsequence("# Killing", "attemptFailed", "failedOver", "endpointRecovered")
                .containsSubsequence("# Pausing", "endpointSuspected", "endpointRecovered");
    }

    @Test
    void deadEndpoint_isExplained_andExitCodeIsNotZero() {
        try (EmbeddedEtcd dead = EmbeddedEtcd.start(1)) {
            dead.members().forEach(EmbeddedMember::kill);

            assertThat(run("--endpoints", dead.endpoints().get(0).toString(), "--transport", "jetty"))
                    .isOne();
            assertThat(err.toString(UTF_8))
                    .contains(" failed (1 of 1 endpoints tried")
                    .doesNotContain("\tat ");
        }
    }

    @Test
    @Tag("real-etcd")
    @Tag("real-time") // On a slow machine, a v2 write could exceed the quickstart's default response timeout.
    void onRealCluster_stopsNoMember() {
        try (RealEtcd etcd = RealEtcd.startWithV2(1)) {
            int code = run("--endpoints", String.join(",", etcd.endpoints()), "--api", "v2", "--transport", "jetty");

            assertThat(err.toString(UTF_8)).isEmpty();
            assertThat(code).isZero();
            assertThat(out.toString(UTF_8))
                    .contains("answered by " + etcd.endpoints()[0])
                    .contains("Key not found")
                    .contains(" failed (2 of 2 endpoints tried")
                    .doesNotContain("Killing");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--help | 2 | usage: bin/quickstart",
                "--endpoints | 2 | option --endpoints requires a value",
                "--endpoints http//localhost:2379 | 1 | has no \"://\" after the scheme. Insert it before \"localhost:2379\"",
                "--transport carrier-pigeon | 1 | no etcd transport named \"carrier-pigeon\"",
            })
    void wrongOption_isExplained_andExitCodeIsNotZero(String args, int code, String message) {
        assertThat(run(args.split(" "))).isEqualTo(code);
        assertThat(err.toString(UTF_8)).contains(message).doesNotContain("\tat ");
    }

    private int run(String... args) {
        return Quickstart.run(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), args);
    }
}
