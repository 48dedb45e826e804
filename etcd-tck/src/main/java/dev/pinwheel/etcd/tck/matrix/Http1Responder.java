package dev.pinwheel.etcd.tck.matrix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.tck.matrix.Plan.Hold;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Serves one HTTP/1.1 connection. It keeps reading while a response is held, to notice when the client leaves. */
final class Http1Responder {
    private final MatrixServer server;
    private final ServerConnection tcp;
    private final ServerConnection wire; // The same connection, with TLS if the protocol has it.
    private volatile boolean isClosed;

    Http1Responder(MatrixServer server, ServerConnection tcp, ServerConnection wire) {
        this.server = server;
        this.tcp = tcp;
        this.wire = wire;
    }

    void run() throws IOException, InterruptedException {
        try {
            while (true) {
                ReceivedRequest head = wire.readHead();
                ServedCall call = server.onRequest(head.target(), new Response());
                call.holdAt(Hold.SOCKET);
                call.onData(wire.readBody(head).getBytes(ISO_8859_1), true);
            }
        } finally {
            isClosed = true;
        }
    }

    private void write(String text) {
        try {
            wire.write(text);
        } catch (IOException closed) {
            isClosed = true;
        }
    }

    final class Response implements ServerStream {
        private volatile boolean isFinished;

        @Override
        public ServerConnection connection() {
            return tcp;
        }

        @Override
        public boolean isOpen() {
            return !isFinished && !isClosed;
        }

        @Override
        public void openWindow() {
            // HTTP/1.1 has no flow control.
        }

        @Override
        public void stopUpload() {
            // The client has to either finish the upload or close the connection.
        }

        @Override
        public void headers(List<Header> fields) {
            List<String> lines = new ArrayList<>(List.of("Transfer-Encoding: chunked"));
            fields.forEach(field -> lines.add(field.name() + ": " + field.value()));
            write(Scripts.responseHead("200 OK", lines.toArray(String[]::new)));
        }

        @Override
        public void data(byte[] bytes, boolean isLast) {
            isFinished = isLast;
            String chunk = Integer.toHexString(bytes.length) + "\r\n" + new String(bytes, ISO_8859_1) + "\r\n";
            write(isLast ? chunk + "0\r\n\r\n" : chunk);
        }
    }
}
