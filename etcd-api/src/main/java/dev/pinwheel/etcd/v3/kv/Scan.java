package dev.pinwheel.etcd.v3.kv;

import dev.pinwheel.etcd.WatchPosition;
import java.util.stream.Stream;

/**
 * The entries of a range at one revision, in key order. The client reads them page by page while they are consumed, so
 * a range can be larger than the memory. Need not be closed.
 *
 * <p>A page usually has about a megabyte, and never more than 3 MiB unless it has a single entry. A scan keeps its
 * first and its current page in memory. Nothing stays open between two pages. etcd's work grows about as the number of
 * keys does.
 *
 * <p>If a page of a serializable scan reaches a member that lags behind the scan's revision, the client reads that page
 * again with a quorum.
 *
 * <p>Each iterator and stream reads the range again, at the same revision. Reading can throw an
 * {@link dev.pinwheel.etcd.EtcdException}, as {@link Kv#get(Get)} does. If the client has followed another cluster
 * since the first page, that is a refusal with the reason {@code COMPACTED}. If the cluster is restored from an older
 * backup meanwhile, keeps its id and reaches the scan's revision again, the later pages show its new history.
 */
public interface Scan extends Iterable<KeyValue> {

    /** Returns the entries as a sequential stream. */
    Stream<KeyValue> stream();

    /** Returns the position from which a watch misses no later change. */
    WatchPosition position();
}
