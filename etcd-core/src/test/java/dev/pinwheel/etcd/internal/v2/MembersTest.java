package dev.pinwheel.etcd.internal.v2;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.reset;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static dev.pinwheel.etcd.internal.client.VirtualTime.join;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MembersTest {
    private static final String M1 = "{\"id\":\"42804af8a2c99ace\",\"name\":\"m1\","
            + "\"peerURLs\":[\"http://10.0.0.1:2380\"],\"clientURLs\":[\"http://10.0.0.1:2379\"]}";
    private static final String ADDED =
            "{\"id\":\"abc\",\"name\":\"\",\"peerURLs\":[\"http://10.0.0.4:2380\"],\"clientURLs\":[]}";

    private final ScriptedTransport transport = new ScriptedTransport();
    private final EtcdV2Client client = clientOf(transport, "a", "b").build();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void list_includesMembersThatHaveNotStarted() {
        transport.on("a", etcd(200, "{\"members\":[" + M1 + "," + ADDED + "]}\n"));

        assertThat(client.members().list())
                .containsExactly(
                        new Member(
                                "42804af8a2c99ace",
                                "m1",
                                List.of(URI.create("http://10.0.0.1:2380")),
                                List.of(URI.create("http://10.0.0.1:2379"))),
                        new Member("abc", "", List.of(URI.create("http://10.0.0.4:2380")), List.of()))
                .extracting(Member::hasStarted)
                .containsExactly(true, false);
        assertThat(transport.sent())
                .extracting(HttpRequest::uri)
                .containsExactly(URI.create("http://a:2379/v2/members"));
    }

    @Test
    void leaderDuringAnElection_triesNextEndpoint() {
        transport.on("a", etcd(503, "{\"message\":\"During election\"}")).on("b", etcd(200, M1));

        assertThat(client.members().leader().name()).isEqualTo("m1");
    }

    @Test // F8
    void noLeader_listsEveryEndpoint() {
        transport
                .on("a", etcd(503, "{\"message\":\"During election\"}"))
                .on("b", etcd(503, "{\"message\":\"During election\"}"));

        assertThatThrownBy(() -> client.members().leader())
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("http://a:2379  503: During election")
                .hasMessageContaining("http://b:2379  503: During election");
    }

    @Test
    void addUpdateRemove_sendWhatEtcdExpects() {
        transport.on("a", etcd(201, ADDED));
        assertThat(client.members()
                        .add("http://10.0.0.4:2380", "http://[::1]:1")
                        .id())
                .isEqualTo("abc");
        transport.on("a", text(204, "", ""));
        client.members().update("abc", "http://10.0.0.5:2380");
        client.members().remove("ABC");

        assertThat(transport.sent())
                .extracting(request -> request.method() + " " + request.uri().getPath() + " " + body(request))
                .containsExactly(
                        "POST /v2/members {\"peerURLs\":[\"http://10.0.0.4:2380\",\"http://[::1]:1\"]}",
                        "PUT /v2/members/abc {\"peerURLs\":[\"http://10.0.0.5:2380\"]}",
                        "DELETE /v2/members/ABC ");
        assertThat(transport.sent().get(0).headers().first("Content-Type")).contains("application/json");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "401 | Insufficient credentials | true | false | false | false",
                "404 | No such member: abc | false | true | false | false",
                "409 | membership: peerURL exists | false | false | true | false",
                "410 | Member permanently removed: abc | false | false | false | true",
            })
    // E4
    void refusal_namesRequestAndEndpoint(
            int status, String message, boolean unauthorized, boolean notFound, boolean taken, boolean removed) {
        transport.on("a", etcd(status, "{\"message\":\"" + message + "\"}"));

        MembersException refused = catchThrowableOfType(
                MembersException.class, () -> client.members().remove("abc"));

        assertThat(refused)
                .hasMessageStartingWith("DELETE /v2/members/abc was rejected: " + message)
                .hasMessageEndingWith("(status " + status + ", from http://a:2379)"
                        + (unauthorized ? ". Use the credentials of a user with the root role" : ""));
        assertThat(refused.status()).isEqualTo(status);
        assertThat(refused.serverMessage()).isEqualTo(message);
        assertThat(refused.endpoint()).isEqualTo(URI.create("http://a:2379"));
        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(refused.isUnauthorized()).isEqualTo(unauthorized);
        assertThat(refused.isMemberNotFound()).isEqualTo(notFound);
        assertThat(refused.isPeerUrlTaken()).isEqualTo(taken);
        assertThat(refused.isMemberRemoved()).isEqualTo(removed);
    }

    @Test // E4
    void future_failsWithTheRefusal() {
        transport.on("a", etcd(410, "{\"message\":\"Member permanently removed: abc\"}"));

        assertThatThrownBy(() -> join(client.async().members().remove("abc")))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(MembersException.class);
    }

    @Test // F6
    void change_isNotRepeated_onceItMayHaveBeenReceived() {
        transport.on("a", reset()).on("b", etcd(201, ADDED));

        ClusterException stopped = catchThrowableOfType(
                ClusterException.class, () -> client.members().add("http://10.0.0.4:2380"));

        assertThat(stopped.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(transport.hosts()).containsExactly("a");
    }

    @Test // F5
    void serverFailureOfAChange_hasUnknownOutcome() {
        transport.on("a", etcd(500, "{\"message\":\"Internal Server Error\"}"));

        ClusterException failed = catchThrowableOfType(
                ClusterException.class, () -> client.members().remove("abc"));

        assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failed).hasMessageContaining("500: Internal Server Error");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "m1", "abc/def", "..", "12345678901234567", "leader", " abc", "-1"}) // E6
    void malformedId_isRefused_withTheFix(String id) {
        assertThatThrownBy(() -> client.members().remove(id))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("up to 16 hexadecimal digits: \"" + id + "\"")
                .hasMessageContaining("Use list() to find the ID for a member's name");
        assertThatThrownBy(() -> client.async().members().update(id, "http://10.0.0.4:2380"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(transport.sent()).isEmpty();
    }

    @Test // E6
    void noPeerUrl_isRefused() {
        assertThatThrownBy(() -> client.members().add()).hasMessageContaining("peerUrls must not be empty. Pass a URL");
        assertThatThrownBy(() -> client.members().add(" "))
                .hasMessageContaining("peerUrls must not contain a blank URL");
        assertThatThrownBy(() -> client.members().add("http://\ud83d:1")).hasMessageContaining("unpaired surrogate");
        assertThat(transport.sent()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | an empty body",
                "[] | JSON that is not an object",
                "{} | JSON whose \"members\" is missing or not a list",
                "{\"members\":{}} | JSON whose \"members\" is missing or not a list",
                "{\"members\":[1]} | JSON whose \"members\" is missing or not an object",
                "{\"members\":[{}]} | JSON whose \"id\" is missing or not a string",
                "{\"members\":[{\"id\":1}]} | JSON whose \"id\" is missing or not a string",
                "{\"members\":[{\"id\":\"1\",\"name\":\"\",\"peerURLs\":[1]}]}"
                        + " | \"peerURLs\" is missing or not a string",
                "{\"members\":[] | not valid etcd JSON",
                "{\"members\":[]}{} | trailing data after the JSON object",
            })
    // E7
    void malformedSuccess_isInvalid_withTheReason(String body, String fault) {
        transport.on("a", etcd(200, body));

        assertThatThrownBy(() -> client.members().list())
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContaining("http://a:2379 responded to GET /v2/members with")
                .hasMessageContaining(fault);
    }

    @Test // E7
    void nullLists_areEmpty() {
        transport.on("a", etcd(200, "{\"members\":null}"));

        assertThat(client.members().list()).isEmpty();
    }

    @Test // C8
    void missingV2Api_isExplained() {
        transport.on(
                "a",
                text(404, "text/plain; charset=utf-8", "404 page not found\n"),
                etcd(200, "{\"etcdserver\":\"3.5.9\",\"etcdcluster\":\"3.5.0\"}"));

        assertThatThrownBy(() -> client.members().list())
                .isInstanceOf(InvalidResponseException.class)
                .hasMessageContaining("the v2 API is disabled on this etcd 3.5.9");
    }

    @Test // E8
    void closedClient_throwsAtOnce() {
        client.close();

        assertThatThrownBy(() -> client.members().list()).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> client.async().members().list()).isInstanceOf(IllegalStateException.class);
    }

    private static String body(HttpRequest request) {
        return request.body().map(body -> new String(body, UTF_8)).orElse("");
    }
}
