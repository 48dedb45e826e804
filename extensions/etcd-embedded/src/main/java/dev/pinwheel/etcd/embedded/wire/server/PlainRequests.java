package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Adapts non-gRPC HTTP/2 requests to the {@link Handler} that also serves HTTP/1.1. */
record PlainRequests(Connection connection, Handler handler, int maxBodyBytes, int maxPendingBytes)
        implements StreamHandler {

    @Override
    public StreamListener open(StreamRequest request, ServerStream stream) {
        return new PlainRequest(request, stream);
    }

    private final class PlainRequest implements StreamListener {
        private final StreamRequest request;
        private final ServerStream stream;
        private final RequestBody body = new RequestBody(maxBodyBytes);
        private @Nullable ServerExchange exchange;

        PlainRequest(StreamRequest request, ServerStream stream) {
            this.request = request;
            this.stream = stream;
        }

        @Override
        public void data(byte[] bytes) {
            body.append(ByteBuffer.wrap(bytes), bytes.length);
        }

        @Override
        public void endInput() {
            ServerRequest complete = new ServerRequest(
                    request.method(), request.path(), HttpVersion.HTTP_2, request.headers(), body.text());
            ServerExchange opened =
                    new ServerExchange(connection, complete, new StreamOutput(stream, complete, maxPendingBytes));
            exchange = opened;
            if (body.isTooLarge()) {
                handler.bodyTooLarge(complete, opened);
            } else {
                handler.handle(complete, opened);
            }
        }

        @Override
        public void cancelled() {
            if (exchange != null) {
                exchange.notifyClientGone();
            }
        }
    }
}
