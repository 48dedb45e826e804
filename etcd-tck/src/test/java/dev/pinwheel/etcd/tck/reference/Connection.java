package dev.pinwheel.etcd.tck.reference;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.ResponseHead;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection to one origin: sends a request and reads the response. One exchange uses it at a time. */
final class Connection {
    private static final int BUFFER = 8_192;
    private static final int READ_TIMEOUT_MILLIS = 4_000;

    private final Origin origin;
    private final SocketChannel channel;
    private final @Nullable StoppableStream stoppable;
    private final InputStream in;
    private final OutputStream out;
    private final HeadReader heads;
    private final Framing framing;
    private final Flaws flaws;
    private volatile boolean isKeptAsItIs;
    private volatile boolean isPaused;
    private volatile CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

    /**
     * Wraps a connection opened by a {@link Connector}.
     *
     * @param channel the TCP connection
     * @param socket the channel's socket, or a TLS socket layered over it
     */
    Connection(Origin origin, SocketChannel channel, Socket socket, Flaws flaws) throws IOException {
        this.origin = origin;
        this.channel = channel;
        if (flaws.has(Flaw.HAS_A_READ_TIMEOUT)) {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        }
        this.stoppable = flaws.sparesConnections() && !origin.secure()
                ? new StoppableStream(socket.getInputStream(), channel)
                : null;
        InputStream received = origin.secure() && flaws.has(Flaw.LEAVES_RECORDS_IN_A_BUFFER)
                ? new StrandedRecords(socket.getInputStream(), channel.socket().getInputStream())
                : socket.getInputStream();
        this.in = new BufferedInputStream(stoppable == null ? received : stoppable, BUFFER);
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
        this.heads = new HeadReader(in, flaws);
        this.framing = new Framing(in, heads, flaws);
        this.flaws = flaws;
    }

    Origin origin() {
        return origin;
    }

    SocketChannel channel() {
        return channel;
    }

    void send(HttpRequest request) throws IOException {
        out.write(new RequestText(request, flaws).head().getBytes(ISO_8859_1));
        byte[] body = request.body().orElse(null);
        if (body != null) {
            out.write(body);
        }
        out.flush();
    }

    /** Sends a request on another thread. {@link #close} is deferred until it has been sent. */
    CompletableFuture<Void> sendAside(HttpRequest request, ThreadFactory threads) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        sent = done;
        threads.newThread(() -> {
                    try {
                        send(request);
                        done.complete(null);
                    } catch (IOException broken) {
                        done.completeExceptionally(broken);
                    }
                })
                .start();
        return done;
    }

    /** Marks the connection as paused, so that the next exchange on it never receives its response. */
    void pauseReading() {
        isPaused = true;
    }

    boolean isPaused() {
        return isPaused;
    }

    boolean isStoppable() {
        return stoppable != null;
    }

    /** Assigns the connection to an exchange. */
    void serve(ExchangeState state) {
        if (stoppable != null) {
            stoppable.readFor(state);
        }
    }

    ResponseHead readHead() throws IOException {
        return heads.read();
    }

    Body bodyOf(HttpRequest request, ResponseHead head) throws IOException {
        return framing.bodyOf(request.method(), head);
    }

    /** Whether the connection can be reused after a complete response. */
    boolean canBeKept(HttpRequest request, ResponseHead head, Body body) throws IOException {
        return head.protocol().equals("HTTP/1.1")
                && !closes(request.headers())
                && !closes(head.headers())
                && body.leavesConnectionOpen()
                && !flaws.has(Flaw.NEVER_REUSES)
                && (in.available() == 0 || flaws.has(Flaw.OVERLOOKS_BUFFERED_BYTES));
    }

    private boolean closes(Headers headers) {
        return headers.all("Connection").stream()
                .limit(flaws.has(Flaw.READS_ONE_CONNECTION_FIELD) ? 1 : Long.MAX_VALUE)
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .anyMatch(option -> option.strip().equalsIgnoreCase("close"));
    }

    /** Disables the check for leftover bytes, so that the next exchange reads the rest of this response. */
    void keepAsItIs() {
        isKeptAsItIs = true;
    }

    /** Whether the server has neither sent anything nor closed the connection since the last response (T7.4). */
    boolean isQuiet() {
        if (isKeptAsItIs) {
            return true;
        }
        try {
            if (flaws.has(Flaw.OVERLOOKS_UNREAD_BYTES) && in.available() > 0) {
                return true;
            }
            if (flaws.has(Flaw.OVERLOOKS_PART_OF_A_RESPONSE) && hasPartOfAStatusLine()) {
                return true;
            }
            channel.configureBlocking(false);
            int unexpected = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return unexpected == 0;
        } catch (IOException broken) {
            return false;
        }
    }

    private boolean hasPartOfAStatusLine() throws IOException {
        int unread = in.available();
        return unread > 0 && unread < "HTTP/1.1 200".length();
    }

    boolean hasUnreadBytes() {
        try {
            return in.available() > 0;
        } catch (IOException broken) {
            return false;
        }
    }

    /** Closes the socket without a TLS close_notify, which could block behind another write. Thread-safe. */
    @SuppressWarnings("FutureReturnValueIgnored") // Closing does not throw.
    void close() {
        sent.whenComplete((_, _) -> Connector.closeQuietly(channel));
    }
}
