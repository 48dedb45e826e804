package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.runtime.Mailbox;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The entries of a scan for one subscriber. Reads a page when the last one is used up. Thread-safe. */
final class ScanSource implements Source {
    private final Calls calls;
    private final KvOperations operations;
    private final Listener<KeyValue> listener;
    private final Mailbox steps = new Mailbox(this::onInternalError);

    // Only the steps use the fields below.
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private Optional<Page.Request> next;
    private Optional<CompletableFuture<Page>> reading = Optional.empty();
    private long wanted;
    private boolean isBegun;
    private boolean isEnded;

    ScanSource(Calls calls, KvOperations operations, Page.Request first, Listener<KeyValue> listener) {
        this.calls = calls;
        this.operations = operations;
        this.next = Optional.of(first);
        this.listener = listener;
    }

    @Override
    public void start() {
        steps.execute(() -> {
            if (!isBegun && !isEnded) { // A request can come before the start.
                next.ifPresent(this::read); // So a failure is reported without a request.
            }
        });
    }

    @Override
    public void request(int entries) {
        steps.execute(() -> {
            wanted += entries;
            deliver();
        });
    }

    @Override
    public void cancel() {
        steps.execute(() -> {
            isEnded = true;
            reading.ifPresent(read -> read.cancel(true));
        });
    }

    private void deliver() {
        while (!isEnded && wanted > 0 && page.hasNext()) {
            wanted--;
            listener.event(page.next());
        }
        if (isEnded || page.hasNext() || reading.isPresent()) {
            return;
        }
        if (next.isEmpty()) {
            isEnded = true;
            listener.completed();
        } else if (wanted > 0) {
            read(next.get());
        }
    }

    private void read(Page.Request request) {
        String name = isBegun ? V3Names.KV_SCAN_PAGE : V3Names.KV_SCAN;
        isBegun = true;
        page = Collections.emptyIterator(); // Frees its memory for the next one.
        CompletableFuture<Page> started =
                calls.observeFuture(name, request.rest(), on -> on.start(request.steps(operations)));
        reading = Optional.of(started);
        Futures.whenDone(started, (read, failure) -> steps.execute(() -> pageEnded(read, failure)));
    }

    private void pageEnded(@Nullable Page read, @Nullable Throwable failure) {
        reading = Optional.empty();
        if (read != null) {
            page = read.entries().iterator();
            next = read.next();
            deliver();
        } else if (failure != null && !isEnded) {
            fail(Futures.unchecked(failure));
        }
    }

    /** A step has thrown, for example because the client is closed. */
    private void onInternalError(Throwable cause) {
        if (isEnded) {
            Futures.log(cause);
        } else {
            fail(Futures.unchecked(cause));
            reading.ifPresent(read -> read.cancel(true));
        }
    }

    private void fail(RuntimeException reason) {
        isEnded = true;
        listener.ended(() -> reason);
    }
}
