package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silence;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedirectTest {
    private final ScriptedTransport transport = new ScriptedTransport();

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 303, 307, 308}) // F9
    void read_followsRedirects(int status) {
        transport.on("a", redirect(status, "http://leader:2379/v2/keys/foo")).on("leader", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
            assertThat(transport.hosts()).containsExactly("a", "leader");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {307, 308}) // F9
    void redirectedWrite_keepsMethodAndBody(int status) {
        transport.on("a", redirect(status, "http://leader:2379/v2/keys/foo")).on("leader", bar("set"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            client.keys().set("/foo", "bar");

            HttpRequest followed = transport.sent().get(1);
            assertThat(followed.method()).isEqualTo("PUT");
            assertThat(followed.body())
                    .isEqualTo(transport.sent().get(0).body())
                    .isNotEmpty();
            assertThat(followed.headers()).isEqualTo(transport.sent().get(0).headers());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 303}) // F9
    void redirectThatWouldTurnAWriteIntoARead_isInvalid(int status) {
        transport.on("a", redirect(status, "http://leader:2379/v2/keys/foo"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            InvalidResponseException invalid = catchThrowableOfType(
                    InvalidResponseException.class, () -> client.keys().set("/foo", "bar"));

            assertThat(invalid).hasMessageContaining("a redirect (" + status + ") that would turn PUT into GET");
            assertThat(invalid.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(transport.sent()).hasSize(1);
        }
    }

    @Test // F9
    void relativeLocation_isResolved() {
        transport.on("a", redirect(301, "/v2/keys/clean?recursive=true"), bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            client.keys().get("/foo");

            assertThat(transport.sent().get(1).uri())
                    .isEqualTo(URI.create("http://a:2379/v2/keys/clean?recursive=true"));
        }
    }

    @Test // F9
    void eleventhRedirect_isInvalid() {
        Reaction again = redirect(307, "http://a:2379/v2/keys/foo");
        transport.on("a", again, again, again, again, again, again, again, again, again, again, bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            client.keys().get("/foo");
        }
        ScriptedTransport endless = new ScriptedTransport().on("a", again);
        try (EtcdV2Client client = clientOf(endless, "a").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContaining("the 11th in a row");
            assertThat(endless.sent()).hasSize(11);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | without a Location",
                "http://[broken | unusable Location",
                "ftp://b/x | not an http or https URI",
                "mailto:x | not an http or https URI",
                "http://user:secret@b/x | with user info",
            })
    // F9
    void unusableRedirect_isInvalid(String location, String fault) {
        transport.on("a", redirect(307, location));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContaining(fault)
                    .hasMessageNotContaining("secret");
        }
    }

    @Test // F9
    void redirectWithoutLocation_isInvalid() {
        transport.on("a", new Reaction.Answer(302, Headers.none(), ""));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo")).hasMessageContaining("without a Location");
        }
    }

    @Test // F9
    void redirectFromHttpsToHttp_isInvalid() {
        transport.on("a", redirect(307, "http://b:2379/v2/keys/foo"));
        try (EtcdV2Client client =
                clientOf(transport, "a").endpoints("https://a:2379").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .hasMessageContaining("would downgrade from https to http");
        }
    }

    @Test // F9
    void redirectPolicy_mayRefuse() {
        transport.on("a", redirect(307, "http://b:2379/x")).on("b", redirect(307, "http://c:2379/y"));
        List<String> asked = new ArrayList<>();
        RedirectPolicy onlyOne = (from, to, count) -> {
            asked.add(from.getHost() + " to " + to.getHost() + ", " + count);
            return count <= 1;
        };
        try (EtcdV2Client client =
                clientOf(transport, "a").redirectPolicy(onlyOne).build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContaining("which the redirect policy rejected");
            assertThat(asked).containsExactly("a to b, 1", "b to c, 2");
        }
    }

    @Test // E9
    void refusedRedirect_showsNoQuery() {
        transport.on("a", redirect(307, "ftp://b/foo?prevValue=secret"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .hasMessageContaining("ftp://b/foo")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test // F9
    void throwingPolicy_endsTheCall() {
        transport.on("a", redirect(307, "http://b:2379/x"));
        RedirectPolicy broken = (_, _, _) -> {
            throw new IllegalStateException("broken policy");
        };
        try (EtcdV2Client client =
                clientOf(transport, "a").redirectPolicy(broken).build()) {
            assertThatThrownBy(() -> client.keys().get("/foo")).hasMessageContaining("broken policy");
        }
    }

    @Test // F11
    void redirects_shareOneResponseTimeout() {
        Reaction slowRedirect = new Reaction.Late(Duration.ofMillis(60), redirect(307, "http://b:2379/x"));
        transport.on("a", slowRedirect).on("b", silence());
        try (EtcdV2Client client = warm(clientOf(transport, "a").responseTimeout(ScriptedClients.SHORT))) {
            assertTakes(
                    100,
                    () -> assertThatThrownBy(() -> client.keys().get("/foo"))
                            .hasMessageContaining(
                                    "http://a:2379  timed out after 100 ms waiting for response headers"));
        }
    }

    @Test // F11
    void slowBodyOfARedirect_countsForTheResponseTimeout() {
        transport.on(
                "a",
                new Reaction.Drip(
                        Headers.of("Location", "http://b:2379/x"),
                        Collections.nCopies(100, "."),
                        Duration.ofMillis(20),
                        true,
                        307));
        try (EtcdV2Client client = warm(clientOf(transport, "a").responseTimeout(ScriptedClients.SHORT))) {
            assertTakes(
                    100,
                    () -> assertThatThrownBy(() -> client.keys().get("/foo"))
                            .hasMessageContaining("timed out after 100 ms waiting for response headers"));
            assertThat(transport.hosts()).doesNotContain("b");
        }
    }
}
