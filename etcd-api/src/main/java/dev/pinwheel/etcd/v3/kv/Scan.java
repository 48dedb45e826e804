package dev.pinwheel.etcd.v3.kv;

import dev.pinwheel.etcd.WatchPosition;
import java.util.stream.Stream;

/**
 * The entries of a range at one revision, in key order. Pages are fetched as you consume them, so the range does not
 * have to fit in memory. A scan does not need to be closed.
 *
 * <p>A page is usually about a megabyte, and never exceeds 3 MiB unless it holds a single entry. A scan keeps its first
 * and current pages in memory. Nothing stays open between pages. The load on etcd is roughly linear in the number of
 * keys.
 *
 * <p>If a serializable scan reaches a member that lags behind the scan's revision, the client retries that page as a
 * linearizable read.
 *
 * <p>Each iterator or stream starts over from the cached first page, at the same revision. Reading can throw an
 * {@link dev.pinwheel.etcd.EtcdException}, as {@link Kv#get(Get)} does. If the client has switched to a different
 * cluster since the first page, it throws a {@code RefusedException} with the reason {@code COMPACTED}. If the cluster
 * is restored from an older backup during the scan, keeps its ID and reaches the scan's revision again, later pages
 * come from its new history.
 */
public interface Scan extends Iterable<KeyValue> {

    /** Returns the entries as a sequential stream. */
    Stream<KeyValue> stream();

    /** Returns the position from which a watch misses no later change. */
    WatchPosition position();
}
