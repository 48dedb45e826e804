package dev.pinwheel.etcd.embedded.wire.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.server.Handler;
import dev.pinwheel.etcd.embedded.wire.server.HttpServer;
import dev.pinwheel.etcd.embedded.wire.server.ResponseHead;
import dev.pinwheel.etcd.embedded.wire.server.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A gRPC server with test methods such as Echo, Flood and Stall. For plain HTTP requests, it echoes the method, target
 * and body.
 */
public final class GrpcTestServer implements AutoCloseable {
    static final int FLOOD_MESSAGES = 100;
    static final int FLOOD_BYTES = 100_000;

    private final List<HttpServer> started = new CopyOnWriteArrayList<>();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final AtomicInteger messages = new AtomicInteger();
    private final CountDownLatch congested = new CountDownLatch(1);

    public InetSocketAddress start(EtcdVersion release) throws IOException {
        return start(release, ServerConfig.named("grpc-test")).address();
    }

    public HttpServer start(EtcdVersion release, ServerConfig config) throws IOException {
        Handler plain = (request, exchange) -> exchange.respond(
                ResponseHead.of(200, Headers.of("Content-Type", "text/plain")),
                (request.method() + " " + request.target() + " " + request.body()).getBytes(ISO_8859_1));
        HttpServer server = HttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                config.withHttp2(release, new GrpcServer(this::open)),
                plain);
        started.add(server);
        return server;
    }

    /** Returns the number of calls that were cancelled before their handler finished. */
    public int cancelled() {
        return cancelled.get();
    }

    /** Returns the total number of request messages received. */
    public int messages() {
        return messages.get();
    }

    /** Returns a latch that opens when the Flood method is blocked by backpressure. */
    public CountDownLatch congested() {
        return congested;
    }

    @Override
    public void close() {
        started.forEach(HttpServer::stop);
    }

    private GrpcListener open(GrpcCall call) {
        return switch (call.method()) {
            case "test/Echo" ->
                listener(call, message -> {
                    call.send(message);
                    call.end(GrpcStatus.OK);
                });
            case "test/Stream" -> listener(call, call::send);
            case "test/Wait" -> listener(call, _ -> {});
            case "test/Flood" -> listener(call, _ -> flood(call, FLOOD_MESSAGES));
            case "test/Reset" -> listener(call, _ -> call.reset(2));
            case "test/Stall" ->
                listener(call, message -> {
                    call.stall();
                    call.send(message);
                    call.end(GrpcStatus.OK);
                });
            default -> {
                call.end(new GrpcStatus(12, "100% unknown: caf\u00e9"));
                yield listener(call, _ -> {});
            }
        };
    }

    private void flood(GrpcCall call, int messages) {
        int left = messages;
        while (left > 0 && !call.isCongested()) {
            call.send(new byte[FLOOD_BYTES]);
            left--;
        }
        int rest = left;
        if (rest == 0) {
            call.end(GrpcStatus.OK);
        } else {
            congested.countDown();
            call.whenReady(() -> flood(call, rest));
        }
    }

    private GrpcListener listener(GrpcCall call, Consumer<byte[]> onMessage) {
        return new GrpcListener() {
            @Override
            public void message(byte[] message) {
                messages.incrementAndGet();
                onMessage.accept(message);
            }

            @Override
            public void halfClosed() {
                if (call.method().equals("test/Stream")) {
                    call.end(GrpcStatus.OK);
                }
            }

            @Override
            public void cancelled() {
                cancelled.incrementAndGet();
            }
        };
    }
}
