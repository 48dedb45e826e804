package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameReader;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import dev.pinwheel.etcd.tck.matrix.Plan.Hold;
import dev.pinwheel.etcd.tck.server.Http2Peer;
import dev.pinwheel.etcd.tck.server.IndexingEncoder;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Serves one HTTP/2 connection. One thread reads, and each response is written by its own thread. */
final class Http2Responder {
    private static final int AMPLE_WINDOW = 1 << 26; // More than any cell sends.

    private final MatrixServer server;
    private final ServerConnection tcp;
    private final ServerConnection wire; // The same connection, with TLS if the protocol has it.
    private final Map<Integer, Response> open = new ConcurrentHashMap<>();
    private volatile int lastAccepted = Integer.MAX_VALUE; // Lowered by GOAWAY.

    // The lock guards these fields and all writes.
    private final Object lock = new Object();
    private final IndexingEncoder encoder = new IndexingEncoder();
    private final SendWindow window = new SendWindow();

    Http2Responder(MatrixServer server, ServerConnection tcp, ServerConnection wire) {
        this.server = server;
        this.tcp = tcp;
        this.wire = wire;
    }

    /** Announces the stream limit but does not enforce it, because T8.13 is only recommended. */
    void run(long maxStreams) throws IOException, InterruptedException {
        wire.read(Preface.LENGTH);
        send(Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, maxStreams));
        send(Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, AMPLE_WINDOW));
        try {
            readFrames();
        } finally {
            open.clear();
        }
    }

    private void readFrames() throws IOException, InterruptedException {
        FrameReader frames = new FrameReader(wire.input());
        HpackDecoder decoder = new HpackDecoder();
        Map<Integer, ServedCall> calls = new HashMap<>();
        while (true) {
            Frame frame = frames.next();
            ServedCall call = calls.get(frame.stream());
            if (frame.type() == Frame.HEADERS) {
                String path = path(decoder.decode(frame.payload()));
                if (frame.stream() <= lastAccepted) {
                    calls.put(frame.stream(), accept(frame.stream(), path));
                }
            } else if (frame.type() == Frame.DATA && call != null) {
                call.onData(frame.payload(), frame.hasFlag(Frame.END_STREAM));
            } else {
                onControlFrame(frame);
            }
        }
    }

    private static String path(List<Header> fields) {
        return fields.stream()
                .filter(field -> field.name().equals(":path"))
                .map(Header::value)
                .findFirst()
                .orElse("");
    }

    private ServedCall accept(int id, String path) throws IOException, InterruptedException {
        Response response = new Response(id);
        open.put(id, response);
        ServedCall call = server.onRequest(path, response);
        call.holdAt(Hold.SOCKET);
        return call;
    }

    private void onControlFrame(Frame frame) throws IOException {
        synchronized (lock) {
            window.received(frame);
            encoder.received(frame);
            Response response = open.get(frame.stream());
            if (frame.type() == Frame.SETTINGS && !frame.hasFlag(Frame.ACK)) {
                send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]));
            } else if (frame.type() == Frame.PING && !frame.hasFlag(Frame.ACK)) {
                send(new Frame(Frame.PING, Frame.ACK, Frame.CONNECTION, frame.payload()));
            } else if (frame.type() == Frame.RST_STREAM && response != null) {
                response.onCancel();
            }
            lock.notifyAll();
        }
    }

    private void send(Frame frame) {
        synchronized (lock) {
            try {
                wire.write(frame.encoded());
            } catch (IOException closed) {
                open.clear();
            }
        }
    }

    final class Response implements ServerStream {
        private final int id;
        private boolean hasStatus; // Guarded by the lock.

        private Response(int id) {
            this.id = id;
        }

        @Override
        public ServerConnection connection() {
            return tcp;
        }

        @Override
        public boolean isOpen() {
            return open.containsKey(id);
        }

        @Override
        public void openWindow() {
            synchronized (lock) {
                if (isOpen()) {
                    send(Frame.ofNumbers(Frame.WINDOW_UPDATE, id, AMPLE_WINDOW));
                }
            }
        }

        @Override
        public void headers(List<Header> fields) {
            synchronized (lock) {
                if (isOpen()) {
                    sendHeaders(fields, 0);
                }
            }
        }

        /** Sends headers or trailers as if they had crossed the client's reset. They add an entry to HPACK's table. */
        private void onCancel() {
            sendHeaders(List.of(new Header("x-late", String.valueOf(id))), Frame.END_STREAM);
            open.remove(id);
        }

        private void sendHeaders(List<Header> fields, int flags) {
            List<Header> block = new ArrayList<>(fields);
            if (!hasStatus) {
                hasStatus = true;
                block.add(0, new Header(":status", "200"));
            }
            send(new Frame(Frame.HEADERS, Frame.END_HEADERS | flags, id, encoder.encode(block)));
        }

        @Override
        public void data(byte[] bytes, boolean isLast) throws InterruptedException {
            int sent = 0;
            while (sent < bytes.length) {
                synchronized (lock) {
                    while (isOpen() && window.available(id) <= 0) {
                        lock.wait();
                    }
                    if (!isOpen()) {
                        return;
                    }
                    int size = (int) Math.min(window.available(id), Math.min(Frame.MAX_PAYLOAD, bytes.length - sent));
                    byte[] part = Arrays.copyOfRange(bytes, sent, sent + size);
                    sent += size;
                    window.sent(id, size);
                    boolean isEnd = isLast && sent == bytes.length;
                    send(new Frame(Frame.DATA, isEnd ? Frame.END_STREAM : 0, id, part));
                    if (isEnd) {
                        open.remove(id);
                    }
                }
            }
        }

        void reset() {
            open.remove(id);
            send(Frame.ofNumbers(Frame.RST_STREAM, id, Http2Peer.INTERNAL_ERROR));
        }

        /** Sends a GOAWAY with this stream as the last one. Later streams are ignored, and do not count as received. */
        void goAway() {
            lastAccepted = id;
            send(Frame.ofNumbers(Frame.GOAWAY, Frame.CONNECTION, id, Http2Peer.NO_ERROR));
        }
    }
}
