package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.concurrent.CompletableFuture;

/** Reads a watched range, or only the revision of the store, with a quorum. Thread-safe. */
public interface RangeReader {

    /** Returns the steps of a read. */
    Steps<RangeRead> read(boolean withEntries);

    /** Starts these steps for the client itself. */
    CompletableFuture<RangeRead> start(boolean withEntries);

    /** Counts the entries, and reads the key of one that was written after a revision, if there is any. */
    CompletableFuture<Get.Result> modifiedAfter(long revision);

    /** Reads the key of an entry as it was at the revision that has written this entry. */
    CompletableFuture<Get.Result> atItsRevision(KeyValue entry);
}
