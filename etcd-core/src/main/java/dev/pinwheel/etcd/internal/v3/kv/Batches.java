package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;

/** Divides writes into transactions that etcd accepts: not too many, not too large, and each key only once. */
final class Batches implements Iterator<Txn> {
    private static final int MAX_WRITES = 127; // One less than etcd accepts, for the guard of exactly-once writes.
    private static final long MAX_BYTES = 1024 * 1024;

    private final Iterator<Put> puts;
    private final List<Put> batch = new ArrayList<>();
    private final Set<Bytes> keys = new HashSet<>();
    private long bytes;

    Batches(Iterable<Put> puts) {
        this.puts = puts.iterator();
    }

    @Override
    public boolean hasNext() {
        return !batch.isEmpty() || puts.hasNext();
    }

    /** Returns whether the last batch had no room for a put. Unlike {@link #hasNext}, this asks no iterator. */
    boolean hasLeftOver() {
        return !batch.isEmpty();
    }

    @Override
    public Txn next() {
        while (puts.hasNext()) {
            Put put = puts.next();
            long size = put.keyBytes().length() + (long) put.valueBytes().length();
            boolean fits = batch.size() < MAX_WRITES && bytes + size <= MAX_BYTES && !keys.contains(put.keyBytes());
            if (!fits && !batch.isEmpty()) {
                Txn full = take();
                add(put, size);
                return full;
            }
            add(put, size);
        }
        if (batch.isEmpty()) {
            throw new NoSuchElementException("no writes are left; ask hasNext() first");
        }
        return take();
    }

    private void add(Put put, long size) {
        batch.add(put);
        keys.add(put.keyBytes());
        bytes += size;
    }

    private Txn take() {
        Txn txn = Txn.when().then(batch.toArray(Put[]::new));
        batch.clear();
        keys.clear();
        bytes = 0;
        return txn;
    }
}
