package dev.pinwheel.etcd.benchmarks.client;

import dev.pinwheel.etcd.v2.keys.KeysResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** Calls the v2 API directly with OkHttp. */
final class RawOkHttp extends RawClient {
    private static final MediaType FORM_TYPE = MediaType.get(FORM);

    private final OkHttpClient client;

    RawOkHttp(URI endpoint, Duration timeout) {
        super("okhttp", endpoint);
        Dispatcher dispatcher = new Dispatcher();
        dispatcher.setMaxRequests(Integer.MAX_VALUE);
        dispatcher.setMaxRequestsPerHost(Integer.MAX_VALUE);
        client = new OkHttpClient.Builder()
                .dispatcher(dispatcher)
                .connectionPool(new ConnectionPool(Integer.MAX_VALUE, 5, TimeUnit.MINUTES))
                .retryOnConnectionFailure(false)
                .followRedirects(false)
                .readTimeout(Duration.ZERO)
                .callTimeout(timeout)
                .build();
    }

    @Override
    public KeysResponse call(Call call) throws IOException {
        try (Response response = client.newCall(request(call)).execute()) {
            return read(response);
        }
    }

    @Override
    public CompletableFuture<KeysResponse> start(Call call) {
        CompletableFuture<KeysResponse> future = new CompletableFuture<>();
        client.newCall(request(call)).enqueue(new Callback() {
            @Override
            public void onResponse(okhttp3.Call unused, Response response) {
                try (response) {
                    complete(future, () -> read(response));
                }
            }

            @Override
            public void onFailure(okhttp3.Call unused, IOException failure) {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    private Request request(Call call) {
        byte[] body = body(call);
        return new Request.Builder()
                .url(url(call))
                .header("Accept-Encoding", "identity")
                .method(method(call), body.length == 0 ? null : RequestBody.create(body, FORM_TYPE))
                .build();
    }

    private KeysResponse read(Response response) throws IOException {
        return RawResponses.read(
                endpoint, response.code(), response::header, response.body().bytes());
    }

    @Override
    public void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }
}
