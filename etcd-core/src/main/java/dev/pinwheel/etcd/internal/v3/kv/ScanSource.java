package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.runtime.Futures;
import dev.pinwheel.etcd.internal.stream.Source;
import dev.pinwheel.etcd.internal.stream.SourceSteps;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The entries of a scan for one subscriber. Reads a page when the last one is used up. Thread-safe. */
final class ScanSource implements Source {
    private final Calls calls;
    private final KvOperations operations;
    private final Listener<KeyValue> listener;
    private final SourceSteps steps;

    // Only tasks that run through SourceSteps use the fields below.
    private Iterator<KeyValue> page = Collections.emptyIterator();
    private Optional<Page.Request> next;
    private long demand;
    private boolean hasStarted;

    ScanSource(Calls calls, KvOperations operations, Page.Request first, Listener<KeyValue> listener) {
        this.steps = new SourceSteps(calls.timer(), this::fail);
        this.calls = calls;
        this.operations = operations;
        this.next = Optional.of(first);
        this.listener = listener;
    }

    @Override
    public void start() {
        steps.add(() -> {
            if (!hasStarted) { // request() may have been called before start().
                next.ifPresent(this::read); // Read eagerly, to report a failure even without demand.
            }
        });
    }

    @Override
    public void request(int entries) {
        steps.add(() -> {
            demand += entries;
            deliver();
        });
    }

    @Override
    public void cancel() {
        steps.add(steps::end);
    }

    private void deliver() {
        while (demand > 0 && page.hasNext()) {
            demand--;
            listener.event(page.next());
        }
        if (page.hasNext() || !steps.isIdle()) {
            return;
        }
        if (next.isEmpty()) {
            steps.end();
            listener.completed();
        } else if (demand > 0) {
            read(next.get());
        }
    }

    private void read(Page.Request request) {
        String name = hasStarted ? V3Names.KV_SCAN_PAGE : V3Names.KV_SCAN;
        hasStarted = true;
        page = Collections.emptyIterator(); // Release the old page before reading the next.
        CompletableFuture<Page> started =
                calls.observeFuture(name, request.rest(), on -> on.start(request.steps(operations)));
        steps.follow(started, this::pageRead, this::fail);
    }

    private void pageRead(Page read) {
        page = read.entries().iterator();
        next = read.next();
        deliver();
    }

    /** Ends the scan after a read fails or a step throws, for example because the client is closed. */
    private void fail(Throwable reason) {
        steps.endWith(() -> listener.ended(() -> Futures.unchecked(reason)));
    }
}
