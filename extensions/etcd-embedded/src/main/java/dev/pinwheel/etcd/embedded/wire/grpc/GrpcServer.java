package dev.pinwheel.etcd.embedded.wire.grpc;

import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import dev.pinwheel.etcd.embedded.wire.server.StreamHandler;
import dev.pinwheel.etcd.embedded.wire.server.StreamListener;
import dev.pinwheel.etcd.embedded.wire.server.StreamRequest;
import java.util.Optional;

/** Serves gRPC calls on the HTTP/2 streams of a server. */
public record GrpcServer(GrpcHandler handler) implements StreamHandler {
    private static final int MAX_MESSAGE_OF_ETCD = 2 << 20;

    @Override
    public StreamListener open(StreamRequest request, ServerStream stream) {
        Optional<InvalidCall> refusal = InvalidCall.of(request);
        if (refusal.isPresent()) {
            refusal.get().send(stream);
            return NoCall.INSTANCE;
        }
        GrpcCall call = new GrpcCall(request, stream, MAX_MESSAGE_OF_ETCD);
        call.open(handler);
        return call;
    }

    /** Discards the body of a request that is not a valid gRPC call. */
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
