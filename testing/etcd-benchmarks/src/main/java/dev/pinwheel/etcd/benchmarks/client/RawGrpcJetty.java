package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http2.client.HTTP2Client;
import org.eclipse.jetty.http2.client.transport.HttpClientTransportOverHTTP2;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** gRPC over Jetty's client. */
final class RawGrpcJetty implements RawGrpc {
    private final String endpoint;
    private final HttpClient client = new HttpClient(new HttpClientTransportOverHTTP2(new HTTP2Client()));

    RawGrpcJetty(String endpoint) {
        this.endpoint = endpoint;
        QueuedThreadPool threads = new QueuedThreadPool();
        threads.setDaemon(true);
        client.setExecutor(threads);
        client.setIdleTimeout(0);
        client.setMaxRequestsQueuedPerDestination(Integer.MAX_VALUE);
        LifeCycle.start(client);
        client.getContentDecoderFactories().clear();
    }

    @Override
    public byte[] call(String path, byte[] body) throws IOException {
        try {
            ContentResponse response = client.POST(endpoint + path)
                    .headers(headers -> HEADERS.forEach(headers::put))
                    .body(new BytesRequestContent(CONTENT_TYPE, body))
                    .send();
            HttpFields trailers = response.getTrailers() == null ? response.getHeaders() : response.getTrailers();
            RawGrpc.check(trailers.get("grpc-status"), trailers.get("grpc-message"));
            return response.getContent();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (TimeoutException | ExecutionException failed) {
            throw new IOException(failed);
        }
    }

    @Override
    public void close() {
        LifeCycle.stop(client);
    }
}
