package dev.pinwheel.etcd.tck.neighbour;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.embedded.wire.server.HttpServer;
import dev.pinwheel.etcd.embedded.wire.server.ResponseHead;
import dev.pinwheel.etcd.embedded.wire.server.ServerConfig;
import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import dev.pinwheel.etcd.embedded.wire.server.StreamListener;
import dev.pinwheel.etcd.embedded.wire.server.StreamRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * An HTTP/2 server that sends the body of each request back. On the path {@link #STREAM} it does so part by part. On a
 * path such as "/500" it waits for the whole request, and adds that many bytes of {@link RandomBodies}.
 */
final class EchoServer implements AutoCloseable {
    static final String STREAM = "/stream";

    private final HttpServer server;

    EchoServer() throws IOException {
        server = HttpServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                ServerConfig.named("echo-server").withHttp2(EtcdVersion.V3_6, Echo::new),
                (_, overHttp1) -> overHttp1.respond(ResponseHead.of(400, Headers.NONE), new byte[0]));
    }

    InetSocketAddress address() {
        return server.address();
    }

    @Override
    public void close() {
        server.stop();
    }

    private static final class Echo implements StreamListener {
        private final String path;
        private final ServerStream stream;
        private final List<byte[]> unsent = new ArrayList<>();
        private boolean hasHead;

        Echo(StreamRequest request, ServerStream stream) {
            this.path = request.path();
            this.stream = stream;
        }

        @Override
        public void data(byte[] bytes) {
            unsent.add(bytes);
            if (path.equals(STREAM)) {
                send();
            }
        }

        @Override
        public void endInput() {
            if (!path.equals(STREAM)) {
                unsent.add(RandomBodies.of(Integer.parseInt(path.substring(1))).getBytes(ISO_8859_1));
            }
            send();
            stream.end(HpackEncoder.encode(List.of(new Header("grpc-status", "0"))));
        }

        @Override
        public void cancelled() {
            unsent.clear();
        }

        private void send() {
            if (!hasHead) {
                hasHead = true;
                stream.sendHeaders(HpackEncoder.encode(List.of(new Header(":status", "200"))));
            }
            unsent.forEach(bytes -> stream.sendData(bytes, () -> {}));
            unsent.clear();
        }
    }
}
