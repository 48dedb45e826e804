package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Headers;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** gRPC over OkHttp. */
final class RawGrpcOkHttp implements RawGrpc {
    private static final MediaType TYPE = MediaType.get(CONTENT_TYPE);

    private final String endpoint;
    private final OkHttpClient client = new OkHttpClient.Builder()
            .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
            .readTimeout(Duration.ZERO)
            .eventListener(new WithoutDelay())
            .build();

    /** Enables TCP_NODELAY. Without it, most calls take 40 ms. */
    private static final class WithoutDelay extends EventListener {
        @Override
        public void connectionAcquired(Call call, Connection connection) {
            try {
                connection.socket().setTcpNoDelay(true);
            } catch (SocketException closed) {
                throw new UncheckedIOException(closed);
            }
        }
    }

    RawGrpcOkHttp(String endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public byte[] call(String path, byte[] body) throws IOException {
        Request request = new Request.Builder()
                .url(endpoint + path)
                .headers(Headers.of(HEADERS))
                .post(RequestBody.create(body, TYPE))
                .build();
        try (Response response = client.newCall(request).execute()) {
            byte[] message = response.body().bytes();
            Headers trailers = response.header("grpc-status") == null ? response.trailers() : response.headers();
            RawGrpc.check(trailers.get("grpc-status"), trailers.get("grpc-message"));
            return message;
        }
    }

    @Override
    public void close() {
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }
}
