package dev.pinwheel.etcd.examples.transport;

import dev.pinwheel.etcd.spi.HttpRequest;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;

/** Converts a request to java.net.http. */
final class NativeRequest {
    private NativeRequest() {}

    /** Converts a request; {@code sending} runs before the client sends the first byte. */
    static java.net.http.HttpRequest of(HttpRequest request, Runnable sending) {
        byte[] body = request.body().orElse(null);
        java.net.http.HttpRequest.Builder builder = java.net.http.HttpRequest.newBuilder(request.uri())
                .method(
                        request.method(),
                        new Marked(body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body), sending));
        request.headers().fields().forEach(field -> builder.header(field.name(), field.value()));
        if ("http".equalsIgnoreCase(request.uri().getScheme())) {
            builder.version(Version.HTTP_1_1); // Otherwise the client would offer an upgrade to h2c (T6.6).
        }
        return builder.build();
    }

    /**
     * Runs {@code sending} just before the request is sent. This works because HttpClient calls {@code contentLength()}
     * once it has a connection and is about to write the request headers (T5.3).
     */
    private record Marked(BodyPublisher body, Runnable sending) implements BodyPublisher {
        @Override
        public long contentLength() {
            sending.run();
            return body.contentLength();
        }

        @Override
        public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
            body.subscribe(subscriber);
        }
    }
}
