package dev.pinwheel.etcd.benchmarks.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import org.apache.hc.client5.http.async.methods.SimpleHttpResponse;
import org.apache.hc.client5.http.async.methods.SimpleRequestBuilder;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.io.CloseMode;

/**
 * gRPC over Apache HttpClient. Its simple API doesn't expose trailers, so any response with a body is treated as a
 * success.
 */
final class RawGrpcApache implements RawGrpc {
    private static final ContentType TYPE = ContentType.create(CONTENT_TYPE);

    private final String endpoint;
    private final CloseableHttpAsyncClient client = HttpAsyncClients.createHttp2Default();

    RawGrpcApache(String endpoint) {
        this.endpoint = endpoint;
        client.start();
    }

    @Override
    public byte[] call(String path, byte[] body) throws IOException {
        try {
            SimpleRequestBuilder request =
                    SimpleRequestBuilder.post(endpoint + path).setBody(body, TYPE);
            HEADERS.forEach(request::setHeader);
            SimpleHttpResponse response = client.execute(request.build(), null).get();
            if (response.getBodyBytes() == null) {
                throw new IOException("status " + response.getCode() + " without a message");
            }
            return response.getBodyBytes();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException failed) {
            throw new IOException(failed);
        }
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
