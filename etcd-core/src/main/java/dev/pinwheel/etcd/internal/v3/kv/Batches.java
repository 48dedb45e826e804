package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Splits puts into transactions that respect etcd's limits on operation count, request size and duplicate keys. */
final class Batches {
    private static final int MAX_WRITES = 127; // etcd's default limit, minus one for the exactly-once guard.
    private static final long MAX_BYTES = 1024 * 1024;

    private final Iterator<Put> puts;
    private @Nullable Put leftOver;

    Batches(Iterable<Put> puts) {
        this.puts = puts.iterator();
    }

    /** Returns whether the last batch had no room for a put. */
    boolean hasLeftOver() {
        return leftOver != null;
    }

    /** Returns the next batch; empty after the last one. */
    List<Operation> next() {
        List<Operation> batch = new ArrayList<>();
        Set<Bytes> keys = new HashSet<>();
        long bytes = 0;
        while (leftOver != null || puts.hasNext()) {
            Put put = leftOver == null ? puts.next() : leftOver;
            bytes += put.keyBytes().length() + (long) put.valueBytes().length();
            boolean isNewKey = keys.add(put.keyBytes());
            if (!batch.isEmpty() && (batch.size() == MAX_WRITES || bytes > MAX_BYTES || !isNewKey)) {
                leftOver = put;
                break;
            }
            leftOver = null;
            batch.add(put);
        }
        return batch;
    }
}
