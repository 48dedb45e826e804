package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.v3.RequestException;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;

/** Handles a call that takes a single request, ignoring any additional messages. */
final class SingleRequest implements Methods.Messages {
    private final Call call;
    private final Action action;
    private boolean received;

    SingleRequest(Call call, Action action) {
        this.call = call;
        this.action = action;
    }

    @FunctionalInterface
    interface Action {
        void handle(Call call, ProtoMessage request) throws RequestException;
    }

    @Override
    public void receive(ProtoMessage message) throws RequestException {
        if (!received) {
            received = true;
            action.handle(call, message);
        }
    }

    @Override
    public void finish() {
        if (!received) {
            call.end(new GrpcStatus(GrpcStatus.INTERNAL, "the request has no message; send one, even if it is empty"));
        }
    }
}
