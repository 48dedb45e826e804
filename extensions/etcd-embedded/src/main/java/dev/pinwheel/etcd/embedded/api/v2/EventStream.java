package dev.pinwheel.etcd.embedded.api.v2;

import dev.pinwheel.etcd.embedded.cluster.EventQueue;
import dev.pinwheel.etcd.embedded.request.Headers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The response to a watch. The headers are sent immediately, followed by one line of JSON per event.
 *
 * <p>Only one thread at a time may call {@link #next}. If the client disconnects, {@link #close()} ends the watch.
 */
record EventStream(Headers headers, EventQueue events, boolean endsAfterFirst, AtomicBoolean ended)
        implements Response.Ready {

    static EventStream of(EventQueue events, boolean endsAfterFirst) {
        Headers headers = Headers.of("Content-Type", "application/json");
        return new EventStream(headers, events, endsAfterFirst, new AtomicBoolean());
    }

    @Override
    public int status() {
        return 200;
    }

    @Override
    public EventStream with(String name, String value) {
        return new EventStream(headers.with(name, value), events, endsAfterFirst, ended);
    }

    /** Returns the next event as JSON; empty if there is none now. */
    Optional<String> next() {
        Optional<String> event = hasEnded() ? Optional.empty() : events.take().map(KeysJson::of);
        if (event.isPresent() && endsAfterFirst) {
            ended.set(true);
            close();
        }
        return event;
    }

    boolean hasEnded() {
        return ended.get();
    }

    void close() {
        events.close();
    }
}
