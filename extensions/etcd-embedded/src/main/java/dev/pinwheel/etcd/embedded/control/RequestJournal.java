package dev.pinwheel.etcd.embedded.control;

import dev.pinwheel.etcd.embedded.journal.Entry;
import dev.pinwheel.etcd.embedded.journal.Journal;
import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.request.ReceivedRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** The journal of one cluster. Thread-safe. */
public final class RequestJournal implements Journal {
    private static final int MAX_ENTRIES = 100_000;
    private static final long MAX_BYTES = 64L << 20;

    private final Object lock = new Object();
    private final int maxEntries;
    private final long maxBytes;
    private final Deque<RequestRecord> records = new ArrayDeque<>();
    private long bytes;
    private long received;
    private long dropped;

    public RequestJournal() {
        this(MAX_ENTRIES, MAX_BYTES);
    }

    RequestJournal(int maxEntries, long maxBytes) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
    }

    /**
     * Records a request. Background probes are not recorded, because a test cannot predict when a client sends them.
     */
    public RequestRecord received(Headers headers, Supplier<ReceivedRequest> request, int size) {
        return headers.contains("pinwheel-probe") ? RequestRecord.ofProbe(request) : received(request, size);
    }

    /** Records a request that takes about {@code size} bytes of memory. The request is decoded lazily. */
    RequestRecord received(Supplier<ReceivedRequest> request, int size) {
        synchronized (lock) {
            RequestRecord record = new RequestRecord(++received, size, request);
            records.add(record);
            bytes += size;
            while (records.size() > maxEntries || (bytes > maxBytes && records.size() > 1)) {
                bytes -= records.remove().size();
                dropped++;
            }
            return record;
        }
    }

    @Override
    public List<Entry> entries() {
        List<RequestRecord> now;
        synchronized (lock) {
            now = List.copyOf(records);
        }
        return now.stream().map(RequestRecord::entry).toList();
    }

    @Override
    public long dropped() {
        synchronized (lock) {
            return dropped;
        }
    }

    @Override
    public void clear() {
        synchronized (lock) {
            records.clear();
            bytes = 0;
            dropped = 0;
        }
    }
}
