package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.apache.hc.client5.http.async.methods.SimpleHttpResponse;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManagerBuilder;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http2.HttpVersionPolicy;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;

/** Calls the v2 API directly with Apache's asynchronous client. */
final class RawApacheAsync extends RawClient {
    private final CloseableHttpAsyncClient client;

    RawApacheAsync(URI endpoint, Duration timeout) {
        super("apache", endpoint);
        client = HttpAsyncClients.custom()
                .setConnectionManager(PoolingAsyncClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(Integer.MAX_VALUE)
                        .setMaxConnPerRoute(Integer.MAX_VALUE)
                        .setDefaultTlsConfig(TlsConfig.custom()
                                .setVersionPolicy(HttpVersionPolicy.FORCE_HTTP_1)
                                .build())
                        .build())
                .setDefaultRequestConfig(RequestConfig.custom()
                        .setResponseTimeout(Timeout.of(timeout))
                        .build())
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableContentCompression()
                .disableConnectionState()
                .build();
        client.start();
    }

    @Override
    public KeysResponse call(Call call) {
        return start(call).join();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback gets the result.
    public CompletableFuture<KeysResponse> start(Call call) {
        SimpleRequestBuilder request = SimpleRequestBuilder.create(method(call)).setUri(url(call));
        byte[] body = body(call);
        if (body.length > 0) {
            request.setBody(body, ContentType.create(FORM));
        }
        CompletableFuture<KeysResponse> future = new CompletableFuture<>();
        client.execute(request.build(), new FutureCallback<>() {
            @Override
            public void completed(SimpleHttpResponse response) {
                complete(
                        future,
                        () -> RawResponses.read(
                                endpoint,
                                response.getCode(),
                                name -> RawApacheBlocking.header(response, name),
                                response.getBodyBytes()));
            }

            @Override
            public void failed(Exception failure) {
                future.completeExceptionally(failure);
            }

            @Override
            public void cancelled() {
                future.completeExceptionally(new CancellationException());
            }
        });
        return future;
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
