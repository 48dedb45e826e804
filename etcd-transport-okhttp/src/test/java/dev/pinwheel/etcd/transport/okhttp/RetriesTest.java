package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.fixture.Requests.get;
import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.responseHead;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import okhttp3.Dns;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tests that customizers that retry cannot cause a write to be misreported as not sent (T5.3) or sent twice (T6.1). */
class RetriesTest {
    static final List<Named<Consumer<OkHttpClient.Builder>>> RETRIES = List.of(
            Named.of("the setting", builder -> builder.retryOnConnectionFailure(true)),
            Named.of("an interceptor", builder -> builder.addInterceptor(RetriesTest::retry)),
            Named.of("a substitute response", builder -> builder.addInterceptor(RetriesTest::substitute)));

    @ParameterizedTest
    @FieldSource("RETRIES")
    void put_whoseResponseIsLost_isSentOnce(Consumer<OkHttpClient.Builder> retries) throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(retries)) {
            RawServer server = losingSecondResponse(fixture);
            Transport transport = fixture.transport();
            fixture.execute(transport, get(server.uri("/"))).awaitBody();

            TransportException failure =
                    fixture.execute(transport, put(server.uri("/"), "value=1")).awaitFailure(Kind.CONNECTION_LOST);

            assertThat(failure.provesUnprocessed()).isFalse();
            assertThat(server.requests()).hasSize(2);
            assertThat(server.accepted().availablePermits()).isOne();
        }
    }

    @ParameterizedTest
    @FieldSource("RETRIES")
    void put_rejectedByGoAway_isReportedUnprocessed(Consumer<OkHttpClient.Builder> retries) throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(retries)) {
            RawServer server = fixture.plain(Http2Peer.speaking(peer -> {
                int first = peer.awaitRequest();
                peer.emptyResponse(first);
                peer.awaitRequest();
                peer.goAway(first);
                peer.stall();
            }));
            Transport transport = fixture.transport(options -> options.http2(Http2.PRIOR_KNOWLEDGE));
            fixture.execute(transport, get(server.uri("/"))).awaitBody();

            TransportException failure =
                    fixture.execute(transport, put(server.uri("/"), "value=1")).awaitFailure(Kind.UNPROCESSED);

            assertThat(failure.provesUnprocessed()).isTrue();
        }
    }

    @Test
    void put_thatWasAnswered_isNotSentAgain() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(chain -> {
            chain.proceed(chain.request()).close();
            return chain.proceed(chain.request());
        }))) {
            RawServer server = fixture.plain(answering(ok("x")));

            TransportException failure = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"))
                    .awaitFailure();

            assertThat(failure.provesUnprocessed()).isFalse();
            assertThat(failure.getCause()).hasMessageContaining("twice");
            assertThat(server.requests()).hasSize(1);
        }
    }

    @Test
    void put_thatWasNotSent_isRepeated() throws Exception {
        AtomicInteger lookups = new AtomicInteger();
        Dns failingOnce = host -> {
            if (lookups.incrementAndGet() == 1) {
                throw new UnknownHostException(host);
            }
            return Dns.SYSTEM.lookup("127.0.0.1");
        };
        try (Fixture fixture =
                OkHttpFixtures.fixture(builder -> builder.dns(failingOnce).addInterceptor(RetriesTest::retry))) {
            RawServer server = fixture.plain(answering(ok("x")));
            URI named = URI.create("http://localhost:" + server.uri("/").getPort() + "/");

            fixture.execute(fixture.transport(), put(named, "value=1")).awaitBody("x");

            assertThat(lookups).hasValue(2);
        }
    }

    @Test
    void get_whoseResponseIsLost_isRepeated() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(RetriesTest::retry))) {
            RawServer server = losingSecondResponse(fixture);
            Transport transport = fixture.transport();
            fixture.execute(transport, get(server.uri("/"))).awaitBody();

            fixture.execute(transport, get(server.uri("/"))).awaitBody("x");

            assertThat(server.requests()).hasSize(3);
        }
    }

    @Test
    void responseOfAnInterceptor_failsTheExchange() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(RetriesTest::unavailable))) {
            RawServer server = fixture.plain(answering(ok("x")));

            TransportException failure = fixture.get(server).awaitFailure(Kind.OTHER);

            assertThat(failure.getCause()).hasMessageContaining("instead of the server");
        }
    }

    @Test
    void put_afterAGetOfAnInterceptor_isSentOnce() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(
                builder -> builder.addInterceptor(RetriesTest::withToken).addInterceptor(RetriesTest::retry))) {
            RawServer server = losingSecondResponse(fixture);

            TransportException failure = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"))
                    .awaitFailure(Kind.CONNECTION_LOST);

            assertThat(failure.provesUnprocessed()).isFalse();
            assertThat(server.requests()).extracting(ReceivedRequest::method).containsExactly("GET", "PUT");
        }
    }

    @Test
    void put_ifTheGetOfAnInterceptorFails_wasNotSent() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(RetriesTest::withToken))) {
            RawServer server = fixture.plain(ServerConnection::readRequest);

            TransportException failure = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"))
                    .awaitFailure();

            assertThat(failure.requestNotSent()).isTrue();
            assertThat(server.requests()).extracting(ReceivedRequest::method).containsExactly("GET");
        }
    }

    @Test
    void put_doesNotGetTheResponseToAGetOfAnInterceptor() throws Exception {
        try (Fixture fixture = OkHttpFixtures.fixture(
                builder -> builder.addInterceptor(chain -> chain.proceed(tokenRequest(chain))))) {
            RawServer server = fixture.plain(answering(ok("x")));

            TransportException failure = fixture.execute(fixture.transport(), put(server.uri("/"), "value=1"))
                    .awaitFailure(Kind.OTHER);

            assertThat(failure.requestNotSent()).isTrue();
            assertThat(failure.getCause()).hasMessageContaining("instead of the server");
        }
    }

    @Test
    void put_afterAnInterceptorHasConnected_getsNoSurplusResponse() throws Exception {
        try (RawServer tokens =
                        RawServer.plain(answering(responseHead("200 OK", "Connection: close", "Content-Length: 0")));
                Fixture fixture = OkHttpFixtures.fixture(builder -> builder.addInterceptor(chain -> {
                    chain.proceed(new Request.Builder()
                                    .url(tokens.uri("/").toString())
                                    .build())
                            .close();
                    return chain.proceed(chain.request());
                }))) {
            RawServer server = fixture.plain(answering(ok("asked") + ok("surplus")));
            Transport transport = fixture.transport();
            fixture.execute(transport, put(server.uri("/"), "value=1")).awaitBody("asked");

            fixture.execute(transport, put(server.uri("/"), "value=2")).awaitBody("asked");
        }
    }

    private static Response withToken(Interceptor.Chain chain) throws IOException {
        String token = chain.proceed(tokenRequest(chain)).body().string();
        return chain.proceed(chain.request().newBuilder().header("Token", token).build());
    }

    private static Request tokenRequest(Interceptor.Chain chain) {
        return new Request.Builder()
                .url(chain.request().url().newBuilder().encodedPath("/token").build())
                .build();
    }

    /** Starts a server that responds to each connection's first request, and disconnects after reading the second. */
    private static RawServer losingSecondResponse(Fixture fixture) {
        return fixture.plain(connection -> {
            connection.readRequest();
            connection.write(ok("x"));
            connection.readRequest();
        });
    }

    private static Response retry(Interceptor.Chain chain) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (IOException first) {
            return chain.proceed(chain.request());
        }
    }

    private static Response substitute(Interceptor.Chain chain) {
        try {
            return chain.proceed(chain.request());
        } catch (IOException _) {
            return unavailable(chain);
        }
    }

    private static Response unavailable(Interceptor.Chain chain) {
        return new Response.Builder()
                .request(chain.request())
                .protocol(Protocol.HTTP_1_1)
                .code(503)
                .message("Unavailable")
                .body(ResponseBody.create("", (MediaType) null))
                .build();
    }
}
