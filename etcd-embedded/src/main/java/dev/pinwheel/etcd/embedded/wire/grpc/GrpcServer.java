package dev.pinwheel.etcd.embedded.wire.grpc;

import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import dev.pinwheel.etcd.embedded.wire.server.StreamHandler;
import dev.pinwheel.etcd.embedded.wire.server.StreamListener;
import dev.pinwheel.etcd.embedded.wire.server.StreamRequest;
import java.util.Optional;

/**
 * Serves gRPC calls on the HTTP/2 streams of a server.
 *
 * @param maxMessageBytes limit for one message of a client; a longer one ends the call with code 8
 */
public record GrpcServer(GrpcHandler handler, int maxMessageBytes) implements StreamHandler {
    private static final int MAX_MESSAGE_OF_ETCD = 2 << 20;

    /** Returns a server with etcd's limit of 2 MiB for a message. */
    public static GrpcServer of(GrpcHandler handler) {
        return new GrpcServer(handler, MAX_MESSAGE_OF_ETCD);
    }

    @Override
    public StreamListener open(StreamRequest request, ServerStream stream) {
        Optional<InvalidCall> refusal = InvalidCall.of(request);
        if (refusal.isPresent()) {
            refusal.get().send(stream);
            return NoCall.INSTANCE;
        }
        StreamCall call = new StreamCall(request, stream, maxMessageBytes);
        call.open(handler);
        return call;
    }

    /** Ignores the body of a request that is no gRPC call. */
    private enum NoCall implements StreamListener {
        INSTANCE;

        @Override
        public void data(byte[] bytes) {}

        @Override
        public void endInput() {}

        @Override
        public void cancelled() {}
    }
}
