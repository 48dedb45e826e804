package dev.pinwheel.etcd.transport.apache;

import static dev.pinwheel.etcd.tck.fixture.Requests.put;
import static dev.pinwheel.etcd.tck.fixture.Requests.request;
import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;
import static dev.pinwheel.etcd.tck.server.Scripts.responseHead;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.RecordingListener;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.HttpRequestRetryStrategy;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.DefaultHttpRequestRetryStrategy;
import org.apache.hc.client5.http.impl.DefaultRedirectStrategy;
import org.apache.hc.client5.http.impl.async.AsyncHttpRequestRetryExec;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.classic.HttpRequestRetryExec;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManagerBuilder;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http2.HttpVersionPolicy;
import org.apache.hc.core5.util.TimeValue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that common customizers cannot cause a request to be misreported as not sent (T5.3) or sent twice (T6.1). */
class CustomizersTest {
    private static final ApacheTransportFactory PLAIN = new ApacheTransportFactory();

    /** Retries a DELETE or PUT immediately after any failure or a 503 response. */
    private static final HttpRequestRetryStrategy RETRIES =
            new DefaultHttpRequestRetryStrategy(2, TimeValue.ZERO_MILLISECONDS, List.of(), List.of(503)) {};

    private static final ApacheTransportFactory RETRYING = PLAIN.customize(
                    builder -> builder.addExecInterceptorFirst("retries", retrying(AsyncHttpRequestRetryExec.class)))
            .customizeClassic(
                    builder -> builder.addExecInterceptorFirst("retries", retrying(HttpRequestRetryExec.class)));

    enum Client {
        CLASSIC,
        ASYNC_HTTP1,
        ASYNC_HTTP2
    }

    @AutoClose
    private final Fixture fixture = ApacheFixtures.fixture(PLAIN);

    private final AtomicInteger received = new AtomicInteger();

    @ParameterizedTest
    @EnumSource
    void ownPool_lostResponse_mayHaveBeenSent(Client client) throws Exception {
        TlsConfig version = TlsConfig.custom()
                .setVersionPolicy(
                        client == Client.ASYNC_HTTP2 ? HttpVersionPolicy.FORCE_HTTP_2 : HttpVersionPolicy.FORCE_HTTP_1)
                .build();
        ApacheTransportFactory factory = PLAIN.customize(
                        builder -> builder.setConnectionManager(PoolingAsyncClientConnectionManagerBuilder.create()
                                .setDefaultTlsConfig(version)
                                .build()))
                .customizeClassic(builder -> builder.setConnectionManager(
                        PoolingHttpClientConnectionManagerBuilder.create().build()));

        assertSentOnce(send(factory, client, delete(losingResponses(client))));
    }

    @ParameterizedTest
    @EnumSource
    void retryingInterceptor_lostResponse_sendsOnce(Client client) throws Exception {
        assertSentOnce(send(RETRYING, client, delete(losingResponses(client))));
    }

    @ParameterizedTest
    @EnumSource
    void retryingInterceptor_status503_sendsOnce(Client client) throws Exception {
        assertSentOnce(send(RETRYING, client, delete(answeringWith(client, 503))));
    }

    @ParameterizedTest
    @EnumSource
    void retryBeforeAnythingWasSent_succeeds(Client client) throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        ApacheTransportFactory factory = RETRYING.customize(builder ->
                        builder.addExecInterceptorLast("fault", (request, body, scope, chain, callback) -> {
                            if (hasFailed.getAndSet(true)) {
                                chain.proceed(request, body, scope, callback);
                            } else {
                                callback.failed(new IOException("not yet"));
                            }
                        }))
                .customizeClassic(builder -> builder.addExecInterceptorLast("fault", (request, scope, chain) -> {
                    if (hasFailed.getAndSet(true)) {
                        return chain.proceed(request, scope);
                    }
                    throw new IOException("not yet");
                }));

        RecordingListener call = send(factory, client, delete(answeringWith(client, 200)));

        assertThat(call.awaitHead().status()).isEqualTo(200);
        assertThat(received).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void strategiesForRetriesAndRedirects_haveNoEffect(Client client) throws Exception {
        ApacheTransportFactory factory = PLAIN.customize(builder -> builder.setRetryStrategy(RETRIES)
                        .setRedirectStrategy(DefaultRedirectStrategy.INSTANCE)
                        .setDefaultRequestConfig(RequestConfig.DEFAULT))
                .customizeClassic(builder -> builder.setRetryStrategy(RETRIES)
                        .setRedirectStrategy(DefaultRedirectStrategy.INSTANCE)
                        .setDefaultRequestConfig(RequestConfig.DEFAULT));
        for (int status : List.of(307, 503)) {
            RecordingListener call = send(factory, client, delete(answeringWith(client, status)));
            assertThat(call.awaitHead().status()).isEqualTo(status);
        }
        assertThat(received).hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({"401, WWW-Authenticate, Authorization", "407, Proxy-Authenticate, Proxy-Authorization"})
    void classicClient_withCredentials_answersChallenge(int status, String challenge, String credentials)
            throws Exception {
        RawServer server = fixture.plain(connection -> {
            while (connection.readRequest().headers().first(credentials).isEmpty()) {
                connection.write(responseHead(status + " Who", challenge + ": Basic realm=\"r\"", "Content-Length: 0"));
            }
            connection.write(ok("x"));
        });
        ApacheTransportFactory factory =
                PLAIN.customizeClassic(builder -> builder.setProxy(HttpHost.create(server.uri("")))
                        .setDefaultRequestConfig(RequestConfig.DEFAULT)
                        .setDefaultCredentialsProvider(CredentialsProviderBuilder.create()
                                .add(new AuthScope(null, -1), "user", "password".toCharArray())
                                .build()));

        send(factory, Client.CLASSIC, put(server.uri("/"), "x")).awaitBody("x");
    }

    @Test
    void onlyAsynchronousCustomizer_appliesToBlockingCalls() throws Exception {
        RawServer proxy = fixture.plain(answering(ok("proxied")));
        RawServer direct = fixture.plain(answering(ok("direct")));
        ApacheTransportFactory factory = PLAIN.customize(builder -> builder.setProxy(HttpHost.create(proxy.uri(""))));

        send(factory, Client.CLASSIC, put(direct.uri("/"), "x")).awaitBody("proxied");
    }

    @Test
    void defaultRequestConfig_decodesNoBody() throws Exception {
        // T3.7
        RawServer server =
                fixture.plain(answering(responseHead("200 OK", "Content-Encoding: gzip", "Content-Length: 1") + "x"));
        ApacheTransportFactory factory =
                PLAIN.customize(builder -> builder.setDefaultRequestConfig(RequestConfig.DEFAULT));

        send(factory, Client.ASYNC_HTTP1, put(server.uri("/"), "x")).awaitBody("x");
    }

    @Test
    void withoutHardCancellation_cancelClosesConnection() throws Exception {
        // T4.3
        RawServer server = fixture.plain(Scripts.silent());
        RequestConfig soft =
                RequestConfig.custom().setHardCancellationEnabled(false).build();
        ApacheTransportFactory factory = PLAIN.customize(builder -> builder.setDefaultRequestConfig(soft));
        RecordingListener call = send(factory, Client.ASYNC_HTTP1, put(server.uri("/"), "x"));
        fixture.timeouts().await(() -> server.hasSeen("/"), "the server has the request");

        call.cancel();

        fixture.timeouts().await(server.ended(), "the client closes the connection");
    }

    @Test
    void ownClassicPool_withoutFreeConnection_letsCallWait() throws Exception {
        RawServer server = fixture.plain(Scripts.warmThen(ServerConnection::stall));
        PoolingHttpClientConnectionManager pool = PoolingHttpClientConnectionManagerBuilder.create()
                .setMaxConnPerRoute(1)
                .build();
        Transport transport = fixture.closing(ApacheFixtures.transport(
                PLAIN.customizeClassic(builder -> builder.setConnectionManager(pool)), options -> options));
        RecordingListener first = fixture.executeOnCaller(transport, put(server.uri("/silent"), "x"));
        fixture.timeouts().await(() -> server.hasSeen("/silent"), "the first call has the connection");
        RecordingListener second = fixture.executeOnCaller(transport, put(server.uri("/warm"), "x"));
        fixture.timeouts()
                .await(
                        () -> pool.getTotalStats().getPending() > 0 || second.isEnded(),
                        "the second call waits or fails");

        first.cancel();

        second.awaitBody("warm");
    }

    private void assertSentOnce(RecordingListener call) throws InterruptedException {
        TransportException failure = call.awaitFailure();
        assertThat(received).hasValue(1);
        assertThat(failure.requestNotSent()).as("not sent: %s", failure).isFalse();
    }

    /** Returns a DELETE without a body, because HttpClient retries such requests in more cases. */
    private static HttpRequest delete(RawServer server) {
        return request("DELETE", server.uri("/"), null);
    }

    private RecordingListener send(ApacheTransportFactory factory, Client client, HttpRequest request)
            throws InterruptedException {
        Http2 mode = client == Client.ASYNC_HTTP2 ? Http2.PRIOR_KNOWLEDGE : Http2.OFF;
        Transport transport = fixture.closing(ApacheFixtures.transport(factory, options -> options.http2(mode)));
        return client == Client.CLASSIC
                ? fixture.executeOnCaller(transport, request)
                : fixture.execute(transport, request);
    }

    private RawServer losingResponses(Client client) {
        return serve(
                client,
                connection -> {
                    connection.readRequest();
                    received.incrementAndGet();
                },
                peer -> {
                    peer.awaitRequest();
                    received.incrementAndGet();
                });
    }

    private RawServer answeringWith(Client client, int status) {
        return serve(
                client,
                connection -> {
                    while (true) {
                        connection.readRequest();
                        received.incrementAndGet();
                        connection.write(responseHead(status + " Status", "Location: /other", "Content-Length: 0"));
                    }
                },
                peer -> {
                    while (true) {
                        int stream = peer.awaitRequest();
                        received.incrementAndGet();
                        peer.headers(
                                stream, Http2Peer.END_STREAM, ":status", String.valueOf(status), "location", "/other");
                    }
                });
    }

    private RawServer serve(Client client, Script http1, Http2Peer.FrameScript http2) {
        return fixture.plain(client == Client.ASYNC_HTTP2 ? Http2Peer.speaking(http2) : http1);
    }

    /** Creates one of HttpClient's retry interceptors by reflection, because their constructors changed in 5.7. */
    private static <T> T retrying(Class<T> interceptor) {
        try {
            Constructor<?> constructor = interceptor.getConstructors()[0];
            Object strategy = constructor.getParameterTypes()[0].isInstance(RETRIES)
                    ? RETRIES
                    : Class.forName("org.apache.hc.client5.http.impl.HttpRequestRetryStrategyAdaptor")
                            .getConstructor(HttpRequestRetryStrategy.class)
                            .newInstance(RETRIES);
            return interceptor.cast(constructor.newInstance(strategy));
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError(interceptor + " has another constructor", changed);
        }
    }
}
