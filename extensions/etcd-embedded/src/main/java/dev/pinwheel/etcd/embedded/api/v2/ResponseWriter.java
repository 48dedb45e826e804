package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.control.RequestRecord;
import dev.pinwheel.etcd.embedded.wire.server.ResponseHead;
import dev.pinwheel.etcd.embedded.wire.server.ResponseStream;
import dev.pinwheel.etcd.embedded.wire.server.ServerExchange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends the response to one request. */
final class ResponseWriter {
    private final ServerExchange exchange;
    private final RequestRecord record;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    // Only used on the server's thread.
    private boolean isWriting;

    ResponseWriter(ServerExchange exchange, RequestRecord record) {
        this.exchange = exchange;
        this.record = record;
    }

    void send(Response.Ready response) {
        record.answered(response.status());
        switch (response) {
            case EventStream stream -> {
                ResponseStream body = exchange.stream(head(response));
                exchange.onClientGone(stream::close);
                stream.events().onEvents(() -> writeSoon(stream, body));
            }
            case FullResponse full -> exchange.respond(head(response), body(full));
        }
    }

    static ResponseHead head(Response.Ready response) {
        return ResponseHead.of(response.status(), response.headers());
    }

    static byte[] body(FullResponse response) {
        return response.body().getBytes(StandardCharsets.UTF_8);
    }

    // Schedules a write on the server's thread unless one is already scheduled. Other threads often announce several
    // events before the write runs.
    private void writeSoon(EventStream stream, ResponseStream body) {
        if (scheduled.compareAndSet(false, true)) {
            exchange.connection().schedule(Duration.ZERO, () -> {
                scheduled.set(false);
                write(stream, body);
            });
        }
    }

    /**
     * Writes the next event once the previous one has been sent. Later events wait in the watch's queue which, like
     * etcd, drops the watch if the client is too slow.
     */
    private void write(EventStream stream, ResponseStream body) {
        if (isWriting) {
            return;
        }
        Optional<String> event = stream.next();
        if (event.isPresent()) {
            isWriting = true;
            body.write(event.get().getBytes(StandardCharsets.UTF_8), () -> {
                isWriting = false;
                writeSoon(stream, body);
            });
        } else if (stream.hasEnded()) {
            body.end();
        }
    }
}
