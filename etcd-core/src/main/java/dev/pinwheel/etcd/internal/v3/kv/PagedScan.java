package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.V3Names;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Scan;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A scan whose first page has been read. Each page has a deadline of its own. Thread-safe. */
final class PagedScan implements Scan {

    private final Calls calls;
    private final KvOperations operations;
    private final Page first;

    /** Reads the first page, which decides the revision. */
    PagedScan(Calls calls, KvOperations operations, Page.Request request) {
        this.calls = calls;
        this.operations = operations;
        this.first = read(V3Names.KV_SCAN, request);
    }

    private Page read(String name, Page.Request request) {
        return calls.observe(name, request.rest(), on -> on.await(request.steps(operations)));
    }

    @Override
    public WatchPosition position() {
        return first.position();
    }

    @Override
    public Stream<KeyValue> stream() {
        int characteristics = Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL | Spliterator.IMMUTABLE;
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), characteristics), false);
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return new Entries();
    }

    private final class Entries implements Iterator<KeyValue> {
        private Iterator<KeyValue> page = first.entries().iterator();
        private Optional<Page.Request> next = first.next();

        @Override
        public boolean hasNext() {
            while (!page.hasNext() && next.isPresent()) {
                page = Collections.emptyIterator(); // Release the old page before reading the next.
                Page read = read(V3Names.KV_SCAN_PAGE, next.get());
                page = read.entries().iterator();
                next = read.next();
            }
            return page.hasNext();
        }

        @Override
        public KeyValue next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the scan has no more entries. Check hasNext() first");
            }
            return page.next();
        }
    }
}
