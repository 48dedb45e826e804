package dev.pinwheel.etcd.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.examples.Quickstart;
import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

class QuickstartTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @ParameterizedTest
    @FieldSource("dev.pinwheel.etcd.tests.Transports#SELECTED")
    void withoutEndpoints_showsV3OnEmbeddedMembers(String transport) {
        int code = run("--transport", transport);

        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(code).isZero();
        assertThat(out.toString(UTF_8))
                .contains("quickstart/greeting has the value hello, version 1")
                .contains("once more, though it has changed: false")
                .contains("quickstart/greeting = hello again, at revision")
                .contains("held: true, fencing token")
                .contains("(2 of 2 tried, outcome NOT_APPLIED)")
                .contains("# Killing the member that the client prefers: http://127.0.0.1:")
                .contains("The next call was answered by another: hello again");
    }

    @Test
    void v2_showsFailoverOnEmbeddedMembers() {
        int code = run("--api", "v2", "--transport", "jetty");

        assertThat(err.toString(UTF_8)).isEmpty();
        assertThat(code).isZero();
        assertThat(out.toString(UTF_8))
                .contains("/foo has the value bar")
                .contains("Key not found: /quickstart (code 100")
                .contains("isKeyNotFound: true")
                .contains("no endpoint answered PUT /v2/keys/foo (2 of 2 tried, outcome NOT_APPLIED)")
                .contains("  1. http://127.0.0.1:")
                .contains("  2. http://127.0.0.1:")
                .contains("# Killing the member that the client prefers: http://127.0.0.1:")
                .contains("The next call was answered by another: action get")
                .contains("And so was the one after it, at once: action set");
    }

    @Test
    void verbose_showsClientEvents() {
        assertThat(run("--verbose", "--transport", "jetty")).isZero();

        // The listener has its own thread, so an event can be printed after the next title.
        assertThat(out.toString(UTF_8))
                .containsSubsequence("# Killing", "attemptFailed", "failedOver", "endpointRecovered")
                .containsSubsequence("# Pausing", "endpointSuspected", "endpointRecovered");
    }

    @Test
    void failover_reachesOtherMember() {
        run("--transport", "jetty");

        String text = out.toString(UTF_8);
        String killed = text.replaceAll("(?s).*the client prefers: (http://\\S+).*", "$1");
        String answered = text.replaceAll("(?s).*The client prefers (http://\\S+) now.*", "$1");
        assertThat(killed).startsWith("http://127.0.0.1:").isNotEqualTo(answered);
    }

    @Test
    @Tag("real-etcd")
    void onRealCluster_stopsNoMember() {
        try (RealEtcd etcd = RealEtcd.startWithV2(1)) {
            int code = run("--endpoints", String.join(",", etcd.endpoints()), "--api", "v2", "--transport", "jetty");

            assertThat(err.toString(UTF_8)).isEmpty();
            assertThat(code).isZero();
            assertThat(out.toString(UTF_8))
                    .contains("answered by " + etcd.endpoints()[0])
                    .contains("Key not found")
                    .contains("no endpoint answered")
                    .doesNotContain("Killing");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--help | 2 | usage: bin/quickstart",
                "--endpoints | 2 | option --endpoints has no value",
                "--endpoints http//localhost:2379 | 1 | has no \"://\" after the scheme; put it before localhost:2379",
                "--endpoints http://127.0.0.1:1 --transport jetty | 1 | no endpoint answered",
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
