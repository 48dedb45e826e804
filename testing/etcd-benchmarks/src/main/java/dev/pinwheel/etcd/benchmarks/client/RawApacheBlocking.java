package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpMessage;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** Calls the v2 API directly with Apache's classic client, which blocks the calling thread. */
final class RawApacheBlocking extends RawClient {
    private final CloseableHttpClient client;

    RawApacheBlocking(URI endpoint, Duration timeout) {
        super("apache", endpoint);
        client = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(Integer.MAX_VALUE)
                        .setMaxConnPerRoute(Integer.MAX_VALUE)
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
    }

    @Override
    public KeysResponse call(Call call) throws IOException {
        HttpUriRequestBase request = new HttpUriRequestBase(method(call), URI.create(url(call)));
        byte[] body = body(call);
        if (body.length > 0) {
            request.setEntity(new ByteArrayEntity(body, ContentType.create(FORM)));
        }
        return client.execute(
                request,
                response -> RawResponses.read(
                        endpoint,
                        response.getCode(),
                        name -> header(response, name),
                        EntityUtils.toByteArray(response.getEntity())));
    }

    static @Nullable String header(HttpMessage response, String name) {
        Header header = response.getFirstHeader(name);
        return header == null ? null : header.getValue();
    }

    @Override
    public CompletableFuture<KeysResponse> start(Call call) {
        throw new UnsupportedOperationException("the classic client only blocks");
    }

    @Override
    public void close() {
        client.close(CloseMode.GRACEFUL);
    }
}
