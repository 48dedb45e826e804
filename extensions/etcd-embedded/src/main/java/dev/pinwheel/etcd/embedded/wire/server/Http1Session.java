package dev.pinwheel.etcd.embedded.wire.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Handles the requests of one connection one after the other. */
final class Http1Session implements Session {
    private static final int MAX_UNREAD = 64 * 1024;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();
    private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

    private final Connection connection;
    private final Handler handler;
    private final RequestParser parser;
    private ByteBuffer unread = EMPTY;
    private @Nullable ServerExchange current;
    private boolean receiving;
    private boolean proceeding;
    private boolean inputEnded;
    private boolean isLeaving;

    Http1Session(Connection connection, Handler handler, RequestParser parser) {
        this.connection = connection;
        this.handler = handler;
        this.parser = parser;
    }

    @Override
    public void receive(ByteBuffer in) {
        unread = unread.hasRemaining() ? joined(unread, in) : in;
        try {
            proceed();
        } finally {
            unread = unread.hasRemaining() ? joined(unread, EMPTY) : EMPTY;
        }
    }

    @Override
    public void endInput() {
        inputEnded = true;
        ServerExchange open = current;
        if (open != null) {
            open.endInput();
        }
        proceed();
    }

    @Override
    public boolean isFull() {
        return inputEnded || unread.remaining() >= MAX_UNREAD;
    }

    /** Continues with the next request after a response. */
    void answered(boolean keepsAlive) {
        current = null;
        if (keepsAlive && !isLeaving) {
            proceed();
        } else {
            connection.close();
        }
    }

    @Override
    public void goAway() {
        isLeaving = true;
        if (current == null && !receiving) {
            connection.close();
        }
    }

    @Override
    public void end() {
        ServerExchange open = current;
        unread = EMPTY;
        if (open != null) {
            open.notifyClientGone();
        }
    }

    /** Processes as much of the buffered input as possible. */
    @Override
    public void proceed() {
        if (proceeding) {
            return; // Reentrant call: the loop below is already running.
        }
        proceeding = true;
        try {
            while (connection.isOpen() && current == null && unread.hasRemaining() && !connection.isCongested()) {
                receiving = true;
                handle(parser.parse(unread));
            }
        } finally {
            proceeding = false;
        }
        if (inputEnded && current == null && !unread.hasRemaining()) {
            connection.close();
        }
    }

    private void handle(ParseResult result) {
        switch (result) {
            case ParseResult.Complete(var request) -> handler.handle(request, begin(request));
            case ParseResult.BodyTooLarge(var request) -> handler.bodyTooLarge(request, begin(request));
            case ParseResult.AwaitsContinue _ -> connection.send(CONTINUE.getBytes(StandardCharsets.US_ASCII));
            case ParseResult.Refused(var refusal) -> refuse(refusal);
            case ParseResult.Incomplete _ -> {}
        }
    }

    private ServerExchange begin(ServerRequest request) {
        receiving = false;
        ServerExchange exchange = new ServerExchange(connection, request, new Http1Output(connection, this, request));
        current = exchange;
        return exchange;
    }

    private void refuse(Refusal refusal) {
        switch (refusal) {
            case Refusal.WithResponse response -> {
                connection.send(response.message());
                connection.close();
            }
            case Refusal.Close _ -> connection.close();
            case Refusal.Reset _ -> connection.reset();
        }
    }

    private static ByteBuffer joined(ByteBuffer first, ByteBuffer second) {
        return ByteBuffer.allocate(first.remaining() + second.remaining())
                .put(first)
                .put(second)
                .flip();
    }
}
