package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedClients.warm;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.assertTakes;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests responses from servers that are not etcd, or that violate its protocol (E3, E7, C8, TC5). */
class InvalidResponseTest {
    private static final Headers JSON = Headers.of("Content-Type", "application/json", "X-Etcd-Index", "7");

    private static final Reaction NOT_HTTP = new Reaction.Fail(Kind.PROTOCOL, false);

    private final ScriptedTransport transport = new ScriptedTransport();

    @Test // E3
    void webPage_isQuoted_withTheServersName() {
        transport.on("a", text(200, "text/html", "<html>\n<h1>Welcome\u0007</h1></html>"));

        InvalidResponseException invalid = invalidGet();

        assertThat(invalid)
                .hasMessage("http://a:2379 responded to GET /v2/keys/foo with a body that is not valid etcd JSON"
                        + " (status 200, text/html); the body starts with: <html>.<h1>Welcome.</h1></html>");
        assertThat(invalid.endpoint()).isEqualTo(URI.create("http://a:2379"));
        assertThat(invalid.status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | an empty body",
                "[] | JSON that is not an object",
                "null | JSON that is not an object",
                "{} | JSON without a node",
                "{\"action\":\"get\"} | JSON without a node",
                "{\"action\":\"get\",\"node\":null} | JSON whose \"node\" is VALUE_NULL instead of an object",
                "{\"action\":\"get\",\"node\":[]} | JSON whose \"node\" is START_ARRAY instead of an object",
                "{\"action\":\"juggle\",\"node\":{\"key\":\"/foo\",\"modifiedIndex\":7,\"createdIndex\":7}}"
                        + " | JSON with a missing or unknown action",
                "{\"action\":1,\"node\":{\"key\":\"/foo\",\"modifiedIndex\":7,\"createdIndex\":7}}"
                        + " | JSON with a missing or unknown action",
                "{\"action\":\"get\",\"node\":{\"key\":1}}"
                        + " | JSON whose \"key\" is VALUE_NUMBER_INT instead of a string",
                "{\"action\":\"get\",\"node\":{\"value\":{}}}"
                        + " | JSON whose \"value\" is START_OBJECT instead of a string",
                "{\"action\":\"get\",\"node\":{\"dir\":\"yes\"}}"
                        + " | JSON whose \"dir\" is VALUE_STRING instead of a boolean",
                "{\"action\":\"get\",\"node\":{\"modifiedIndex\":\"7\"}}"
                        + " | JSON whose \"modifiedIndex\" is VALUE_STRING instead of an integer",
                "{\"action\":\"get\",\"node\":{\"modifiedIndex\":7.5}}"
                        + " | JSON whose \"modifiedIndex\" is VALUE_NUMBER_FLOAT instead of an integer",
                "{\"action\":\"get\",\"node\":{\"modifiedIndex\":99999999999999999999}} | not valid etcd JSON",
                "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"createdIndex\":7}} | /foo has no modifiedIndex",
                "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"modifiedIndex\":7}} | /foo has no createdIndex",
                "{\"action\":\"get\",\"node\":{\"expiration\":\"soon\"}} | JSON whose \"expiration\" is not a time",
                "{\"action\":\"get\",\"node\":{\"nodes\":{}}} | JSON whose \"nodes\" is START_OBJECT instead of a list",
                "{\"action\":\"get\",\"node\":{\"nodes\":[1]}} | \"nodes\" contains an element that is not a node",
                "{\"action\":\"get\",\"node\":{\"nodes\":[[]]}} | \"nodes\" contains an element that is not a node",
                "{\"action\":\"get\",\"node\":{\"key\":\"/foo\" | not valid etcd JSON",
                "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"modifiedIndex\":7,\"createdIndex\":7}} x"
                        + " | not valid etcd JSON",
                "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"modifiedIndex\":7,\"createdIndex\":7}}{}"
                        + " | trailing data after the JSON object",
            })
    // E7
    void malformedSuccess_isInvalid_withTheReason(String body, String fault) {
        transport.on("a", new Reaction.Answer(200, JSON, body));

        assertThat(invalidGet()).hasMessageContaining(fault).hasMessageContaining("http://a:2379 responded to");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "seven", "-", "-1"}) // E7
    void successWithoutAnIndex_isInvalid(String index) {
        Headers headers =
                index.isEmpty() ? Headers.of("Content-Type", "application/json") : Headers.of("X-Etcd-Index", index);
        transport.on("a", new Reaction.Answer(200, headers, bar("get").body()));

        assertThat(invalidGet()).hasMessageContaining("X-Etcd-Index");
    }

    @Test // F8
    void invalidResponse_movesThePinOn() {
        transport.on("a", text(200, "text/html", "<html>")).on("b", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a", "b", "c").build()) {
            assertThatThrownBy(() -> client.keys().get("/foo")).isInstanceOf(InvalidResponseException.class);
            assertThat(transport.hosts())
                    .as("an invalid response ends the call")
                    .containsExactly("a");

            assertThat(client.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379"));
        }
    }

    @Test // F4
    void responseThatIsNotHttp_readTriesNextEndpoint() {
        transport.on("a", NOT_HTTP).on("b", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a", "b").build()) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test // F8
    void noResponseIsHttp_isInvalid() {
        transport.on("a", NOT_HTTP).on("b", NOT_HTTP).on("c", NOT_HTTP);

        InvalidResponseException invalid = invalidGet();

        assertThat(invalid).hasMessageContaining("with something that is not HTTP");
        assertThat(invalid.status()).isZero();
    }

    @Test // E5
    void writeWithInvalidResponse_hasUnknownOutcome() {
        transport.on("a", text(200, "text/html", "<html>"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            InvalidResponseException invalid = catchThrowableOfType(
                    InvalidResponseException.class, () -> client.keys().set("/foo", "bar"));

            assertThat(invalid.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
    }

    @Test // E3
    void refusalFromAnotherServer_isInvalid() {
        transport.on("a", text(403, "text/html", "<html>Forbidden by proxy</html>"));

        assertThat(invalidGet())
                .hasMessageContaining("status 403, text/html")
                .hasMessageContaining("Forbidden by proxy");
    }

    @Test // E4
    void unknownErrorCode_keepsItsNumber() {
        transport.on("a", etcd(400, "{\"errorCode\":999,\"message\":\"New\",\"extra\":{\"a\":[1]},\"index\":8}"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            KeysException refusal = catchThrowableOfType(
                    KeysException.class, () -> client.keys().get("/foo"));

            assertThat(refusal.code()).isEqualTo(ErrorCode.UNKNOWN);
            assertThat(refusal.number()).isEqualTo(999);
            assertThat(refusal.detail()).isEmpty();
        }
    }

    @Test // C8
    void disabledV2Api_isExplained_withTheVersion() {
        transport.on(
                "a",
                text(404, "text/plain; charset=utf-8", "404 page not found\n"),
                etcd(200, "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            InvalidResponseException disabled = catchThrowableOfType(
                    InvalidResponseException.class, () -> client.keys().set("/foo", "bar"));

            assertThat(disabled)
                    .hasMessageContaining("the v2 API is disabled on this etcd 3.4.23")
                    .hasMessageContaining("--enable-v2");
            assertThat(disabled.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(transport.sent().get(1).uri()).isEqualTo(URI.create("http://a:2379/version"));
        }
    }

    @Test // C8
    void serverWithoutVersion_isRecognised() {
        transport.on("a", text(404, "text/plain", "404 page not found\n"), refuse());

        assertThat(invalidGet())
                .hasMessageContaining("did not report its version")
                .hasMessageContaining("--enable-v2");
    }

    @Test // F12
    void deadline_limitsTheVersionRequestToo() {
        transport.on("a", text(404, "text/plain", "404 page not found\n"), ScriptedTransport.silence());
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertTakes(
                    300,
                    () -> assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(300))
                                    .keys()
                                    .get("/foo"))
                            .isInstanceOf(InvalidResponseException.class)
                            .hasMessageContaining("did not report its version"));
        }
    }

    @Test // TC5
    void bodyOverTheLimit_readTriesNextEndpoint() {
        String long100 = "x".repeat(100);
        transport.on("a", new Reaction.Answer(200, JSON, long100)).on("b", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a", "b").bodyLimit(99).build()) {
            assertThat(client.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379"));
        }
        ScriptedTransport onlyA = new ScriptedTransport().on("a", new Reaction.Answer(200, JSON, long100));
        try (EtcdV2Client client = clientOf(onlyA, "a").bodyLimit(99).build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining("longer than the body limit of 99 bytes; raise it in the builder");
        }
        ScriptedTransport fits = new ScriptedTransport().on("a", bar("get"));
        try (EtcdV2Client client =
                clientOf(fits, "a").bodyLimit(bar("get").body().length()).build()) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }

    @Test // F11
    void bodyThatPausesTooLong_isInterrupted() {
        transport
                .on("a", new Reaction.Drip(JSON, List.of("{"), Duration.ZERO, false))
                .on("b", bar("get"));
        try (EtcdV2Client client = warm(clientOf(transport, "a", "b").responseTimeout(ScriptedClients.SHORT))) {
            assertTakes(
                    100, () -> assertThat(client.keys().get("/foo").endpoint()).isEqualTo(URI.create("http://b:2379")));
        }
    }

    @Test // F11
    void slowBody_isReadToItsEnd() {
        List<String> pieces = List.of(bar("get").body().split("(?<=,)"));
        assertThat(pieces).hasSizeGreaterThan(3);
        transport.on("a", new Reaction.Drip(JSON, pieces, Duration.ofMillis(200), true));
        try (EtcdV2Client client =
                clientOf(transport, "a").responseTimeout(Duration.ofMillis(600)).build()) {
            assertThat(client.keys().get("/foo").node().value())
                    .as("in all it takes longer than the timeout")
                    .isEqualTo("bar");
        }
    }

    @Test
    void deepestTree_isRead() {
        int depth = 2_498;
        String indexes = ",\"modifiedIndex\":7,\"createdIndex\":7";
        StringBuilder json = new StringBuilder("{\"action\":\"get\",\"node\":");
        StringBuilder key = new StringBuilder("/d");
        for (int i = 0; i < depth; i++) {
            json.append("{\"key\":\"")
                    .append(key)
                    .append("\",\"dir\":true")
                    .append(indexes)
                    .append(",\"nodes\":[");
            key.append("/d");
        }
        json.append("{\"key\":\"")
                .append(key)
                .append("\",\"value\":\"v\"")
                .append(indexes)
                .append('}');
        json.append("]}".repeat(depth)).append('}');
        transport.on("a", new Reaction.Answer(200, JSON, json.toString()));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            var node = client.keys().get("/d").node();
            assertThat(node).isEqualTo(client.keys().get("/d").node());
            for (int i = 0; i < depth; i++) {
                node = node.nodes().get(0);
            }
            assertThat(node.value()).isEqualTo("v");
        }
    }

    @Test // E7
    void removeTtl_withoutAnIndexInTheResponse_isInvalid() {
        String withoutIndex = "{\"action\":\"get\",\"node\":{\"key\":\"/foo\",\"value\":\"bar\",\"ttl\":5,"
                + "\"expiration\":\"2026-11-22T10:00:00Z\",\"createdIndex\":7}}";
        transport.on("a", new Reaction.Answer(200, JSON, withoutIndex));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThatThrownBy(() -> client.keys().removeTtl("/foo")).isInstanceOf(InvalidResponseException.class);
            assertThatThrownBy(() -> join(client.async().keys().removeTtl("/foo")))
                    .hasCauseInstanceOf(InvalidResponseException.class);
        }
    }

    @Test // E7
    void malformedClusterId_isInvalid() {
        Headers headers = Headers.of("X-Etcd-Index", "7", "X-Etcd-Cluster-Id", "not hexadecimal");
        transport.on("a", new Reaction.Answer(200, headers, bar("get").body()));

        assertThat(invalidGet()).hasMessageContaining("an X-Etcd-Cluster-Id that is not hexadecimal");
    }

    @Test // E10
    void longTextFromAServer_isShortened() {
        String endless = "<\u001b[2J" + "x".repeat(100_000);
        transport.on(
                "a",
                text(200, "text/" + endless.substring(5), endless),
                redirect(307, "http://b/" + endless.substring(5)),
                etcd(403, "{\"errorCode\":110,\"message\":\"" + endless.substring(5) + "\",\"cause\":\"\\u001b[2J\"}"),
                etcd(500, "{\"message\":\"" + endless.substring(5) + "\"}"));
        try (EtcdV2Client client =
                clientOf(transport, "a").redirectPolicy(RedirectPolicy.never()).build()) {
            for (int i = 0; i < 4; i++) {
                assertThatThrownBy(() -> client.keys().get("/foo"))
                        .isInstanceOf(EtcdException.class)
                        .message()
                        .hasSizeBetween(200, 700)
                        .doesNotContain("\u001b");
            }
        }
    }

    @Test // E9
    void repeatedAuthorization_isMasked() {
        transport.onAny(request -> text(
                200,
                "text/plain",
                request.headers().fields().stream()
                        .map(field -> field.name() + ": " + field.value())
                        .collect(Collectors.joining("\n"))));
        try (EtcdV2Client client = clientOf(transport, "a")
                .credentials(new Credentials("root", "secret"))
                .build()) {
            assertThatThrownBy(() -> client.keys().get("/foo"))
                    .hasMessageContaining("Authorization: Basic ***")
                    .hasMessageNotContaining("cm9vdDpzZWNyZXQ=");
        }
    }

    @Test
    void endlessTree_isInvalid() {
        String body = "{\"action\":\"get\",\"node\":" + "{\"nodes\":[".repeat(100_000);
        transport.on("a", new Reaction.Answer(200, JSON, body));

        assertThat(invalidGet()).hasMessageContaining("not valid etcd JSON");
    }

    @Test
    void missingNode_isValid_withNoValueOnSuccess() {
        transport.on("a", new Reaction.Answer(200, JSON, "{\"action\":\"set\"}"));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            var answer = client.keys().set("/foo", "bar", SetOptions.noValueOnSuccess());

            assertThat(answer.index()).isEqualTo(7);
            assertThat(answer.nodeIfSent()).isEmpty();
            assertThatThrownBy(answer::node)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("noValueOnSuccess");
        }
    }

    private InvalidResponseException invalidGet() {
        try (EtcdV2Client client = clientOf(transport, "a", "b", "c").build()) {
            return catchThrowableOfType(
                    InvalidResponseException.class, () -> client.keys().get("/foo"));
        }
    }
}
