package dev.pinwheel.etcd.tck.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.FrameReader;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import dev.pinwheel.etcd.embedded.wire.http2.SendWindow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets HTTP/1.1 scripts serve an HTTP/2 client. Each concurrent request gets its own {@link StreamSocket}, which looks
 * like a separate connection to the script. Thread-safe.
 */
final class Http2Gateway {
    private final InputStream in;
    private final OutputStream out;
    private final IndexingEncoder encoder = new IndexingEncoder(); // Guarded by out.
    private final Set<Integer> unanswered = new HashSet<>(); // Streams without response headers. Guarded by out.
    private final FlowControl flowControl; // Confined to the gateway's thread.
    private final Consumer<Socket> connected;
    private final Runnable endedEarly;
    private final HpackDecoder headers = new HpackDecoder(); // Confined to the gateway's thread.

    // Guarded by this.
    private final SendWindow window = new SendWindow();
    private final Map<Integer, StreamSocket> streams = new HashMap<>();
    private final List<StreamSocket> all = new ArrayList<>();

    /**
     * Creates a gateway.
     *
     * @param connected serves a new connection to the script, on another thread
     * @param endedEarly called when the client aborts a request or handshake before any script has seen it
     */
    Http2Gateway(
            InputStream in,
            OutputStream out,
            FlowControl flowControl,
            Consumer<Socket> connected,
            Runnable endedEarly) {
        this.in = in;
        this.out = out;
        this.flowControl = flowControl;
        this.connected = connected;
        this.endedEarly = endedEarly;
    }

    /** Passes requests on until the client closes the connection. */
    void run() throws IOException {
        if (!Arrays.equals(in.readNBytes(Preface.LENGTH), Preface.bytes())) {
            try {
                in.transferTo(OutputStream.nullOutputStream()); // Perhaps a TLS handshake, which gets no answer.
            } finally {
                endedEarly.run();
            }
            return;
        }
        send(flowControl.preface());
        FrameReader frames = new FrameReader(in);
        Map<Integer, Request> unfinished = new HashMap<>();
        try {
            while (true) {
                Frame frame = frames.next();
                received(frame);
                if (frame.type() == Frame.HEADERS) {
                    Request begun = new Request(headers.decode(frame.payload()));
                    if (begun.isUnbuffered()) {
                        pass(frame.stream(), begun.asText());
                    } else {
                        unfinished.put(frame.stream(), begun);
                    }
                }
                if (frame.type() == Frame.RST_STREAM && unfinished.remove(frame.stream()) != null) {
                    endedEarly.run();
                }
                Request request = unfinished.get(frame.stream());
                if (request == null) {
                    passChunks(frame);
                }
                if (request != null && frame.type() == Frame.DATA) {
                    request.body.writeBytes(frame.payload());
                }
                if (request != null && frame.type() <= Frame.HEADERS && frame.hasFlag(Frame.END_STREAM)) {
                    unfinished.remove(frame.stream());
                    pass(frame.stream(), request.asText());
                }
            }
        } finally {
            close();
        }
    }

    private record Request(List<Header> fields, ByteArrayOutputStream body) {
        Request(List<Header> fields) {
            this(fields, new ByteArrayOutputStream());
        }

        boolean isUnbuffered() {
            return fields.stream().anyMatch(field -> field.name().equals(RawServer.UNBUFFERED));
        }

        byte[] asText() {
            Map<String, String> pseudo = new HashMap<>();
            StringBuilder text = new StringBuilder();
            for (Header field : fields) {
                if (field.name().startsWith(":")) {
                    pseudo.put(field.name(), field.value());
                } else {
                    text.append(field.name()).append(": ").append(field.value()).append("\r\n");
                }
            }
            if (isUnbuffered()) {
                text.append("transfer-encoding: chunked\r\n");
            } else if (body.size() > 0) {
                text.append("content-length: ").append(body.size()).append("\r\n");
            }
            String line = pseudo.get(":method") + " " + pseudo.get(":path") + " HTTP/1.1\r\nhost: "
                    + pseudo.get(":authority") + "\r\n";
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            all.writeBytes((line + text + "\r\n").getBytes(ISO_8859_1));
            all.writeBytes(body.toByteArray());
            return all.toByteArray();
        }
    }

    private void received(Frame frame) throws IOException {
        synchronized (out) {
            encoder.received(frame);
            if (frame.type() == Frame.HEADERS) {
                unanswered.add(frame.stream());
            }
        }
        if (frame.type() == Frame.SETTINGS && !frame.hasFlag(Frame.ACK)) {
            send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]));
        } else if (frame.type() == Frame.PING && !frame.hasFlag(Frame.ACK)) {
            send(new Frame(Frame.PING, Frame.ACK, Frame.CONNECTION, frame.payload()));
        }
        send(flowControl.received(frame));
        StreamSocket reset = null;
        synchronized (this) {
            window.received(frame);
            notifyAll();
            if (frame.type() == Frame.RST_STREAM) {
                reset = streams.remove(frame.stream());
            }
        }
        if (reset != null) {
            try {
                sendLateHeaders(frame.stream());
            } finally {
                reset.endByClient();
            }
        }
    }

    /** Responds to a cancelled request as if the headers had crossed the reset. They add an entry to HPACK's table. */
    private void sendLateHeaders(int stream) throws IOException {
        List<Header> fields = List.of(new Header(":status", "200"), new Header("x-late", String.valueOf(stream)));
        synchronized (out) {
            if (unanswered.remove(stream)) {
                send(new Frame(Frame.HEADERS, Frame.END_HEADERS, stream, encoder.encode(fields)));
            }
        }
    }

    /** Gives a request to a script that waits for one, or to a new one. */
    private void pass(int stream, byte[] request) {
        StreamSocket target;
        boolean isNew;
        synchronized (this) {
            target = all.stream()
                    .filter(open -> open.isIdle() && !streams.containsValue(open))
                    .findFirst()
                    .orElse(null);
            isNew = target == null;
            if (target == null) {
                target = new StreamSocket(this);
                all.add(target);
            }
            streams.put(stream, target);
        }
        if (!target.begin(stream, request)) {
            pass(stream, request);
        } else if (isNew) {
            connected.accept(target);
        }
    }

    /** Passes on what a frame adds to the body of an unbuffered request. */
    private synchronized void passChunks(Frame frame) {
        StreamSocket target = streams.get(frame.stream());
        if (target == null || frame.type() > Frame.HEADERS) {
            return;
        }
        if (frame.type() == Frame.DATA && frame.payload().length > 0) {
            target.addChunk(frame.payload());
        }
        if (frame.hasFlag(Frame.END_STREAM)) {
            target.addChunk(new byte[0]);
        }
    }

    private void close() {
        List<StreamSocket> open;
        synchronized (this) {
            open = List.copyOf(all);
            window.ended(Frame.CONNECTION); // No response needs it any more.
            streams.clear();
            notifyAll();
        }
        open.forEach(StreamSocket::endByClient);
    }

    // The methods below are called on behalf of a StreamSocket.

    void headers(int stream, boolean isLast, List<Header> fields) throws IOException {
        int flags = Frame.END_HEADERS | (isLast ? Frame.END_STREAM : 0);
        synchronized (out) {
            unanswered.remove(stream);
            if (isOpen(stream)) {
                send(new Frame(Frame.HEADERS, flags, stream, encoder.encode(fields)));
            }
        }
    }

    /** Sends a part of a body as fast as the client's windows allow. */
    void data(int stream, byte[] bytes, boolean isLast) throws IOException {
        int sent = 0;
        do {
            int size = reserve(stream, Math.min(Frame.MAX_PAYLOAD, bytes.length - sent));
            byte[] part = new byte[size];
            System.arraycopy(bytes, sent, part, 0, size);
            sent += size;
            int flags = isLast && sent == bytes.length ? Frame.END_STREAM : 0;
            if (!sendIfOpen(new Frame(Frame.DATA, flags, stream, part))) {
                release(stream, size);
            }
        } while (sent < bytes.length);
    }

    private synchronized int reserve(int stream, int size) throws IOException {
        while (size > 0 && window.available(stream) <= 0) {
            if (!streams.containsKey(stream)) {
                throw new IOException("the client has ended the stream");
            }
            try {
                wait();
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
                throw new IOException("the server is closed", closed);
            }
        }
        int allowed = (int) Math.min(size, window.available(stream));
        window.sent(stream, allowed);
        return Math.max(allowed, 0);
    }

    private synchronized void release(int stream, int unsentBytes) {
        window.sent(stream, -unsentBytes);
        notifyAll();
    }

    /** Returns false if the client has reset the stream. HTTP/2 then forbids the frame. */
    private boolean sendIfOpen(Frame frame) throws IOException {
        synchronized (out) { // Otherwise the frame could follow the answer to a later PING or SETTINGS.
            boolean isOpen = isOpen(frame.stream());
            if (isOpen) {
                send(frame);
            }
            return isOpen;
        }
    }

    private synchronized boolean isOpen(int stream) {
        return streams.containsKey(stream);
    }

    /** Ends a stream whose response is complete or, with an error code, broken. */
    void end(int stream, int errorCode) throws IOException {
        boolean wasOpen;
        synchronized (this) {
            // Keep the stream's window. Otherwise, a late WINDOW_UPDATE could seem to overflow it.
            wasOpen = streams.remove(stream) != null;
        }
        if (wasOpen && errorCode != Http2Peer.NO_ERROR) {
            send(Frame.ofNumbers(Frame.RST_STREAM, stream, errorCode));
        }
    }

    synchronized void forget(StreamSocket ended) {
        all.remove(ended);
    }

    private void send(List<Frame> frames) throws IOException {
        for (Frame frame : frames) {
            send(frame);
        }
    }

    private void send(Frame frame) throws IOException {
        byte[] bytes = frame.encoded();
        synchronized (out) {
            out.write(bytes);
        }
    }
}
