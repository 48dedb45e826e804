package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.SerialExchange;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One exchange on an HTTP/2 connection. Confined to the event loop, except for the {@code Stack} methods. */
final class Http2Stream implements SerialExchange.Stack {
    private static final int CANCEL = 8;
    private static final int PARTS_OF_A_FULL_QUEUE = 100;
    // A backlog this large (half the window) means that the listener has paused.
    private static final int CHUNKS_OF_A_PAUSE = 32;

    private record Part(ByteBuffer data, boolean isLast) {}

    private final int id;
    private final Http2Connection connection;
    private final HttpRequest request;
    private final SerialExchange exchange;
    private final Loop loop;
    private final Flaws flaws;
    private final Deque<Part> unsent = new ArrayDeque<>();
    private final Deque<byte[]> undelivered = new ArrayDeque<>();
    private @Nullable Headers trailers;
    private boolean hasHead;
    private boolean hasBody;
    private boolean isReading;
    private boolean isRequestComplete;
    private boolean isResponseComplete;
    private boolean hasPaused;
    private boolean startedBehindBacklog;
    private volatile @Nullable Thread signalling; // The event loop's thread. Null until the headers arrive.

    Http2Stream(
            int id, Http2Connection connection, HttpRequest request, SerialExchange exchange, Loop loop, Flaws flaws) {
        this.id = id;
        this.connection = connection;
        this.request = request;
        this.exchange = exchange;
        this.loop = loop;
        this.flaws = flaws;
        if (!request.hasOpenBody()) {
            unsent.add(new Part(connection.buffer(request.body().orElse(new byte[0])), true));
        }
    }

    int id() {
        return id;
    }

    void sendHead() {
        URI uri = request.uri();
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        List<Header> fields = new ArrayList<>(List.of(
                new Header(":method", request.method()),
                new Header(":scheme", uri.getScheme()),
                new Header(":authority", uri.getRawAuthority()),
                new Header(":path", (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath()) + query)));
        request.headers()
                .fields()
                .forEach(field -> fields.add(new Header(field.name().toLowerCase(Locale.ROOT), field.value())));
        if (flaws.has(Flaw.ADDS_AN_ACCEPT_HEADER_OVER_HTTP2)) {
            fields.add(new Header("accept", "*/*"));
        }
        if (flaws.has(Flaw.LOGS_HEADERS_OF_HTTP2)) {
            System.getLogger(Http2Stream.class.getName()).log(System.Logger.Level.TRACE, fields::toString);
        }
        startedBehindBacklog = connection.isBacklogged();
        connection.send(new Frame(Frame.HEADERS, Frame.END_HEADERS, id, connection.encode(fields)));
        if (exchange.takesWholeResponse()) {
            connection.makeRoomForResponse(id);
        }
        sendBody();
    }

    /** Sends as much of the body as the server's windows allow. */
    void sendBody() {
        if (!connection.isConnected()
                || isRequestComplete
                || (flaws.has(Flaw.SENDS_OPEN_REQUESTS_LATE) && !isWhole())) {
            return;
        }
        for (Part part = unsent.peek(); part != null; part = unsent.peek()) {
            long allowed = Math.min(connection.frameSize(), connection.window().available(id));
            byte[] payload = new byte[(int) Math.max(0, Math.min(part.data().remaining(), allowed))];
            part.data().get(payload);
            boolean isSent = !part.data().hasRemaining();
            isRequestComplete = isSent && part.isLast();
            if (payload.length > 0 || isRequestComplete) {
                connection.send(new Frame(Frame.DATA, isRequestComplete ? Frame.END_STREAM : 0, id, payload));
                connection.window().sent(id, payload.length);
            }
            if (isSent) {
                unsent.remove();
            } else if (payload.length == 0) {
                return;
            }
        }
    }

    private boolean isGrpcMessage() {
        return hasBody && request.headers().first("content-type").isPresent();
    }

    private boolean isWhole() {
        return !unsent.isEmpty() && unsent.getLast().isLast();
    }

    void headersReceived(List<Header> fields) {
        Headers headers = new Headers(fields.stream()
                .filter(field -> !field.name().startsWith(":"))
                .map(field -> new Headers.Field(field.name(), field.value()))
                .toList());
        if (hasHead) {
            trailers = headers;
            return;
        }
        int status = fields.stream()
                .filter(field -> field.name().equals(":status"))
                .mapToInt(field -> Integer.parseInt(field.value()))
                .findFirst()
                .orElse(0);
        if (status >= 200) {
            hasHead = true;
            signalling = Thread.currentThread();
            exchange.headers(new ResponseHead(status, "HTTP/2.0", headers));
        }
    }

    void dataReceived(byte[] payload) {
        hasBody = true;
        if (payload.length > 0) {
            if (request.hasOpenBody() && undelivered.size() >= CHUNKS_OF_A_PAUSE) {
                hasPaused = true;
            }
            if (hasPaused && flaws.has(Flaw.REORDERS_CHUNKS_OF_A_PAUSED_STREAM)) {
                undelivered.addFirst(payload);
            } else {
                undelivered.add(payload);
            }
            deliver();
        }
    }

    void endReceived() {
        isResponseComplete = true;
        if (!isRequestComplete) {
            connection.send(Frame.ofNumbers(Frame.RST_STREAM, id, CANCEL));
        }
        boolean needsWholeRequest = flaws.has(Flaw.FAILS_IF_THE_REQUEST_IS_OPEN)
                || (undelivered.size() > 2 && flaws.has(Flaw.FAILS_A_PAUSED_STREAM_ON_AN_EARLY_RESPONSE))
                || (!request.hasOpenBody() && flaws.has(Flaw.FAILS_A_FIXED_BODY_ON_AN_EARLY_RESPONSE));
        if (!isRequestComplete && needsWholeRequest) {
            fail(Kind.CONNECTION_LOST, new IOException("the request is not complete"));
        } else if (!isRequestComplete && flaws.has(Flaw.CANCELS_ON_AN_EARLY_RESPONSE)) {
            fail(Kind.CANCELLED, new IOException("the upload was cancelled"));
        } else if (trailers == null && isGrpcMessage() && flaws.has(Flaw.FAILS_WITHOUT_TRAILERS)) {
            fail(Kind.CONNECTION_LOST, new IOException("the response has no trailers"));
        }
        isRequestComplete = true;
        connection.ended(id);
        deliver();
    }

    void fail(Kind kind, IOException why) {
        boolean isCut = !request.hasOpenBody() && !isRequestComplete && !flaws.has(Flaw.DOUBTS_EVERY_REFUSAL);
        fail(
                kind == Kind.UNPROCESSED
                        ? TransportFailures.refused(request.uri(), !isCut && !flaws.has(Flaw.TRUSTS_EVERY_REFUSAL), why)
                        : TransportFailures.failed(request.uri(), kind, connection.isConnected(), why));
    }

    void failAfterGoAway(IOException why) {
        fail(
                hasHead || flaws.has(Flaw.DOUBTS_GOAWAY)
                        ? TransportFailures.refused(request.uri(), true, why)
                        : TransportFailures.afterGoAway(request.uri(), why));
    }

    private void fail(TransportException failure) {
        isRequestComplete = true;
        connection.ended(id);
        exchange.fail(failure);
    }

    private void deliver() {
        byte[] chunk = undelivered.peek();
        if (chunk == null && isResponseComplete) {
            if (trailers != null && !flaws.has(Flaw.DROPS_TRAILERS)) {
                exchange.trailers(trailers);
            }
            exchange.complete();
        } else if (chunk != null && isReading) {
            undelivered.remove();
            isReading = false;
            boolean staysShut = hasPaused && flaws.has(Flaw.KEEPS_THE_WINDOW_SHUT_AFTER_A_PAUSE);
            if (!isResponseComplete && !staysShut) {
                connection.widen(id, chunk.length);
            }
            if (flaws.widensOnDelivery()) {
                connection.widen(Frame.CONNECTION, chunk.length);
            }
            exchange.data(connection.responseBuffer(chunk));
        }
    }

    @Override
    public void read() {
        loop.execute(() -> {
            isReading = true;
            deliver();
        });
    }

    @Override
    public void send(byte[] data, boolean isLast) {
        if (flaws.has(Flaw.LOSES_PARTS_SENT_INSIDE_SIGNALS) && Thread.currentThread() == signalling) {
            return;
        }
        boolean overtakes = flaws.has(Flaw.LETS_PARTS_FROM_SIGNALS_OVERTAKE) && Thread.currentThread() == signalling;
        Executor sender = overtakes ? Runnable::run : loop;
        sender.execute(() -> {
            boolean isFull = unsent.size() >= PARTS_OF_A_FULL_QUEUE;
            if (isFull && !isLast && flaws.has(Flaw.DROPS_PARTS_WHILE_ITS_QUEUE_IS_FULL)) {
                return;
            }
            unsent.add(new Part(ByteBuffer.wrap(data), isLast));
            sendBody();
        });
    }

    @Override
    public void abort(TransportException reason) {
        loop.execute(() -> {
            if (!isResponseComplete) {
                connection.cancel(id);
            }
            if (reason.kind() != Kind.LISTENER && flaws.has(Flaw.CLOSES_THE_CONNECTION_AFTER_CANCEL)) {
                connection.close();
            }
            if (reason.kind() == Kind.CLOSED && flaws.has(Flaw.CALLS_SENT_REQUESTS_UNPROCESSED_IN_CLOSE)) {
                failAfterGoAway(reason);
            } else if (startedBehindBacklog
                    && connection.isBacklogged()
                    && flaws.has(Flaw.REPORTS_A_QUEUED_WRITE_AS_UNSENT)) {
                fail(TransportFailures.failed(request.uri(), reason.kind(), false, reason));
            } else {
                fail(reason.kind(), reason);
            }
        });
    }
}
