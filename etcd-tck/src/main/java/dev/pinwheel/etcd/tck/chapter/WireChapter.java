package dev.pinwheel.etcd.tck.chapter;

import static dev.pinwheel.etcd.tck.fixture.Expectations.expect;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectCount;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectEqual;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNone;
import static dev.pinwheel.etcd.tck.fixture.Expectations.expectNotSent;
import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.warmThen;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.certification.OverHttp1;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.rule.Certifies;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** T6.1 to T6.3: what goes over the wire, and how often. */
public abstract class WireChapter {
    private static final Set<String> MAY_BE_ADDED =
            Set.of("host", "content-length", "transfer-encoding", "connection", "user-agent", "accept-encoding");

    private static ReceivedRequest sent(
            String method, String target, Headers headers, Optional<String> body, Fixture fixture)
            throws InterruptedException {
        RawServer server = fixture.plain(answering(ok("")));
        fixture.execute(fixture.transport(), request(method, server.uri(target), headers, body.orElse(null)))
                .as("a " + method + " request to an ordinary server")
                .awaitEnd();
        expectCount(1, server.requests().size(), "requests that the server received for one exchange");
        return server.requests().get(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 302, 307, 308, 401, 407, 408, 421, 429, 500, 503})
    @Certifies(Rule.T6_1)
    void anyStatus_isNeitherRepeatedNorFollowed(int status, Fixture fixture) throws Exception {
        RawServer server =
                fixture.plain(answering("HTTP/1.1 " + status + " Any\r\nLocation: /elsewhere\r\nRetry-After: 0\r\n"
                        + "WWW-Authenticate: Basic realm=\"x\"\r\nProxy-Authenticate: Basic realm=\"x\"\r\n"
                        + "Content-Length: 0\r\n\r\n"));
        Transport transport = fixture.transport();
        for (String method : List.of("GET", "PUT", "POST")) {
            fixture.execute(transport, request(method, server.uri("/"), method.equals("GET") ? null : "a=b"))
                    .as("a " + method + " request that gets status " + status)
                    .awaitEnd();
        }
        expectCount(
                3,
                server.requests().size(),
                "requests that the server received for three exchanges with status " + status);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, false, false", "GET, false, true", "GET, true, false", "GET, true, true",
        "PUT, false, false", "PUT, false, true", "PUT, true, false", "PUT, true, true",
        "POST, true, false", "POST, true, true", "DELETE, true, false", "DELETE, true, true"
    })
    @Certifies(Rule.T6_1)
    void lostRequest_isNotRepeated(String method, boolean reused, boolean reset, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(warmThen(connection -> {
            if (reset) {
                connection.reset();
            }
        }));
        Transport transport = fixture.transport();
        if (reused) {
            fixture.execute(transport, get(server.uri("/warm")))
                    .as("a warm-up request")
                    .awaitBody();
            fixture.timeouts().pauseForPool();
        }
        fixture.execute(transport, request(method, server.uri("/once"), method.startsWith("P") ? "value=1" : null))
                .as("a request that the server reads and then drops without responding")
                .awaitFailure();
        fixture.timeouts().pause(Duration.ofMillis(20));
        expectCount(
                1,
                server.requests().stream()
                        .filter(request -> request.target().equals("/once"))
                        .count(),
                "times that the server received a request whose response was lost");
    }

    @Test
    @Certifies(Rule.T6_1)
    void deadPooledConnection_costsNoSecondRequest(Fixture fixture) throws Exception {
        for (int i = 0; i < 20; i++) {
            Semaphore die = new Semaphore(0);
            RawServer server = fixture.plain(connection -> {
                connection.readRequest();
                connection.write(ok("x"));
                die.acquire();
            });
            Transport transport = fixture.transport();
            fixture.execute(transport, get(server.uri("/")))
                    .as("a warm-up request")
                    .awaitBody();
            die.release();
            RecordingListener second = fixture.execute(transport, put(server.uri("/second"), "value=1"));
            die.release(2);
            second.as("a PUT sent just as the server closes the pooled connection")
                    .awaitEnd();
            expect(
                    server.requests().stream()
                                    .filter(request -> request.method().equals("PUT"))
                                    .count()
                            <= 1,
                    "expected a PUT on a dead pooled connection to be sent at most once,"
                            + " but the server received it again");
            transport.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v2/keys/a%2Fb%25c+d;e=f?wait=true&x=%C3%A9+%2B&x=1&empty=&bare",
                "/v2/keys//double//a/b/c?",
                "/%E2%82%AC?%27=%22",
                "/a?b?c/d",
                "/v2/keys/~user/-._!$&'()*,=:@",
            })
    @Certifies(Rule.T6_2)
    void pathAndQuery_areSentVerbatim(String target, Fixture fixture) throws Exception {
        expectEqual(
                "GET " + target + " HTTP/1.1",
                sent("GET", target, Headers.none(), Optional.empty(), fixture).line(),
                "the request line");
    }

    /**
     * Some stacks rewrite raw apostrophes and dot segments. Such a stack must refuse the request and give the reason.
     * The engine never sends such requests.
     */
    @ParameterizedTest
    @ValueSource(strings = {"/?a='b'", "/a/../b", "/a/%2e%2E/b", "/a/./b"})
    @Certifies(Rule.T6_2)
    void unusualTarget_isSentVerbatimOrRefused(String target, Fixture fixture) throws Exception {
        RawServer server = fixture.plain(answering(ok("")));
        RecordingListener listener = fixture.execute(fixture.transport(), get(server.uri(target)));
        listener.as("a request to " + target).awaitEnd();
        if (server.requests().isEmpty()) {
            TransportException refusal = listener.as("a request to " + target + " that never reached the server")
                    .awaitFailure(Kind.OTHER);
            expectNotSent(refusal, "for a URI that the transport refused to send");
            expect(
                    String.valueOf(refusal.getMessage()).contains(target),
                    "expected the failure message to include the rejected path and query " + target + ", but got "
                            + refusal);
        } else {
            expectEqual(
                    List.of("GET " + target + " HTTP/1.1"),
                    server.requests().stream().map(ReceivedRequest::line).toList(),
                    "the request line");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', /", "?q=1, /?q=1"})
    @Certifies(Rule.T6_2)
    void emptyPath_isSentAsSlash(String given, String wanted, Fixture fixture) throws Exception {
        expectEqual(
                wanted,
                sent("GET", given, Headers.none(), Optional.empty(), fixture).target(),
                "the request target for a URI with an empty path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "POST", "DELETE", "PATCH"})
    @Certifies(Rule.T6_2)
    void methodAndBody_areSentVerbatim(String method, Fixture fixture) throws Exception {
        String body = "value=\u0000\u00ff%20+\r\n";
        ReceivedRequest sent = sent(method, "/k", Headers.none(), Optional.of(body), fixture);
        expectEqual(method, sent.method(), "the request method that the server received");
        expectEqual(body, sent.body(), "the request body that the server received");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "DELETE", "HEAD", "OPTIONS"})
    @Certifies(Rule.T6_2)
    void requestWithoutBody_isSentWithoutBody(String method, Fixture fixture) throws Exception {
        ReceivedRequest sent = sent(method, "/k", Headers.none(), Optional.empty(), fixture);
        expectEqual(method, sent.method(), "the request method that the server received");
        expectEqual("", sent.body(), "the request body that the server received");
    }

    @ParameterizedTest
    @CsvSource({"PUT, true", "PUT, false", "POST, true", "POST, false"})
    @Certifies(value = Rule.T6_2, hint = "send Content-Length: 0 with a PUT or POST whose body is empty or absent")
    @OverHttp1
    void emptyPutOrPost_hasLengthZero(String method, boolean emptyBody, Fixture fixture) throws Exception {
        Optional<String> body = emptyBody ? Optional.of("") : Optional.empty();
        ReceivedRequest sent = sent(method, "/k", Headers.none(), body, fixture);
        expectEqual(method, sent.method(), "the request method that the server received");
        expectEqual(
                List.of("0"), sent.headers().all("Content-Length"), "the Content-Length header of an empty " + method);
    }

    @Test
    @Certifies(Rule.T6_2)
    void largeBody_isSentWhole(Fixture fixture) throws Exception {
        String body = "0123456789".repeat(300_000);
        expect(
                body.equals(sent("PUT", "/k", Headers.none(), Optional.of(body), fixture)
                        .body()),
                "expected a 3 MB request body to arrive intact, but the server received different bytes");
    }

    @Test
    @Certifies(Rule.T6_3)
    void givenHeaders_areSentUnchanged(Fixture fixture) throws Exception {
        Headers given = Headers.of(
                "User-Agent", "me", "Accept-Encoding", "identity", "X-A", "1", "X-A", "2", "Content-Type", "text/x");
        ReceivedRequest sent = sent("PUT", "/", given, Optional.of("a"), fixture);
        expectEqual(List.of("me"), sent.headers().all("User-Agent"), "the User-Agent header that the server received");
        expectEqual(
                List.of("identity"),
                sent.headers().all("Accept-Encoding"),
                "the Accept-Encoding header that the server received");
        expectEqual(List.of("1", "2"), sent.headers().all("X-A"), "the values of the repeated request header X-A");
        expectEqual(
                List.of("text/x"),
                sent.headers().all("Content-Type"),
                "the Content-Type header that the server received");
    }

    @ParameterizedTest
    @CsvSource({"GET, ", "PUT, a=b", "POST, ''", "DELETE, "})
    @Certifies(Rule.T6_3)
    void request_hasNoOtherHeaders(String method, String body, Fixture fixture) throws Exception {
        ReceivedRequest sent = sent(method, "/", Headers.none(), Optional.ofNullable(body), fixture);
        List<String> added = sent.headerNames().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> !MAY_BE_ADDED.contains(name))
                .toList();
        expectNone(added, "extra request headers from the transport");
        expectCount(1, sent.headers().all("Host").size(), "Host headers in the request");
    }
}
