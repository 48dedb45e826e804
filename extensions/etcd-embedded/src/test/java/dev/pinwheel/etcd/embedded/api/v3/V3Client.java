package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoWriter.Content;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A minimal gRPC client for the v3 API. */
record V3Client(URI server) {
    static final String PUT = "etcdserverpb.KV/Put";
    static final String RANGE = "etcdserverpb.KV/Range";
    static final String WATCH = "etcdserverpb.Watch/Watch";
    static final Duration LONG = Waits.LIMIT;

    /** The messages and final status that the server sent for a call. */
    record Answer(List<byte[]> messages, Optional<GrpcStatus> status) {

        int code() {
            return status.map(GrpcStatus::code).orElse(-1);
        }
    }

    Answer put(String key, String value) throws IOException {
        return call(PUT, request -> request.item(1, key).item(2, value));
    }

    /** Returns a key's value using a serializable read, or an empty string if the key doesn't exist. */
    String get(String key) throws IOException {
        Answer answer = call(RANGE, request -> request.item(1, key).flag(7, true));
        return new ProtoMessage(answer.messages().get(0)).message(2).text(5);
    }

    /** Returns 1 if the key exists and 0 otherwise, using a linearizable read. */
    long count(String key) throws IOException {
        Answer answer = call(RANGE, request -> request.item(1, key));
        return new ProtoMessage(answer.messages().get(0)).number(4);
    }

    Answer call(String method, Content request) throws IOException {
        return call(method, ProtoWriter.encode(request));
    }

    /** Sends one request message, and reads responses until the call ends. */
    Answer call(String method, byte[] message) throws IOException {
        try (TestCall call = TestCall.open(server, method, Map.of())) {
            call.send(message);
            call.finish();
            List<byte[]> messages = new ArrayList<>();
            Optional<TestCall.Received> next = call.next(LONG);
            while (next.isPresent() && next.get().message().isPresent()) {
                messages.add(next.get().message().get());
                next = call.next(LONG);
            }
            return new Answer(messages, next.flatMap(TestCall.Received::status));
        }
    }

    /** Opens a watch, and waits until it has been created. */
    TestCall watch(String key, Map<String, String> metadata) throws IOException {
        TestCall call = TestCall.open(server, WATCH, metadata);
        call.send(ProtoWriter.encode(message -> message.message(1, watch -> watch.item(1, key))));
        if (call.next(LONG).flatMap(TestCall.Received::message).isEmpty()) {
            throw new AssertionError("the watch was not created");
        }
        return call;
    }
}
