package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.GrpcCalls;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * One page of a scan (K5).
 *
 * @param entries may be empty, even if more pages follow
 * @param position the position at which the whole scan reads
 * @param next the request for the next page; empty on the last page
 */
record Page(List<KeyValue> entries, WatchPosition position, Optional<Request> next) {

    /**
     * The request for one page. The first response fixes the scan's revision and reports how many keys remain. If there
     * are many, {@link PageWidth} narrows the range of later pages.
     *
     * @param rest a get for the unread part of the range, with what remains of the scan's limit
     * @param size the maximum number of entries in this page
     * @param keysLeft an upper bound on the number of keys in {@code rest}; 0 before the first page
     * @param hidden the keys to omit from the results
     * @param cluster the ID of the cluster that served the earlier pages
     * @param isRevisionGiven whether the caller chose the scan's revision
     */
    record Request(
            Get rest,
            long size,
            long keysLeft,
            PageWidth width,
            Optional<KeyRange> hidden,
            String cluster,
            boolean isRevisionGiven) {
        private static final int FIRST_SIZE = 250;
        private static final int MAX_SIZE = 10_000;
        private static final int TARGET_BYTES = 1024 * 1024;
        private static final int MAX_BYTES = 3 * TARGET_BYTES; // Unless the page has a single entry.
        private static final int ENTRY_OVERHEAD_BYTES = 32; // Revisions, version and lease.

        /**
         * With at most this many pages left, letting etcd recount the remaining keys is cheaper than narrowing the
         * range.
         */
        private static final int FEW_PAGES = 4;

        static Request first(Get get, Optional<KeyRange> hidden) {
            if (get.isCountOnly() || get.sortKey() != Get.SortKey.KEY || get.sortOrder() != Get.SortOrder.ASCENDING) {
                throw new IllegalArgumentException("scan returns entries in key order and does not support countOnly()"
                        + " or sortBy(). Remove them, or use get to read everything in one response");
            }
            return new Request(
                    get, FIRST_SIZE, 0, PageWidth.UNKNOWN, hidden, LongReads.UNKNOWN_CLUSTER, get.revision() != 0);
        }

        /** Returns the steps that read the page. They retry with fewer entries if the response is too large. */
        Steps<Page> steps(KvOperations operations) {
            Optional<Bytes> end = keysLeft > FEW_PAGES * size ? width.end(rest.range()) : Optional.empty();
            KeyRange range =
                    end.map(key -> new KeyRange(rest.range().start(), key)).orElse(rest.range());
            return read(operations, ScanGets.withRange(rest, range), end);
        }

        private Steps<Page> read(KvOperations operations, Get get, Optional<Bytes> end) {
            ApiCall<Get.Result> whole = operations.get(get.limit(pageLimit()));
            Steps<Optional<Get.Result>> bounded =
                    pageLimit() == 1 ? whole.map(Optional::of) : GrpcCalls.upTo(MAX_BYTES, whole);
            return bounded.then(
                    read -> read.isPresent()
                            ? Steps.done(page(read.get(), end))
                            : smaller().steps(operations),
                    failure -> {
                        if (pageLimit() > 1 && isTooLarge(failure)) {
                            return smaller().steps(operations);
                        }
                        if (get.isSerializable() && Refusals.isFutureRevision(failure)) {
                            // This member is behind the scan's revision. A linearizable read waits until it catches up.
                            return read(operations, ScanGets.withQuorum(get, get.range()), end);
                        }
                        if (!isRevisionGiven && Refusals.is(failure, Reason.COMPACTED)) {
                            throw Refusals.ofCompactedScan(whole.request());
                        }
                        throw failure;
                    });
        }

        private long pageLimit() {
            return rest.limit() == 0 ? size : Math.min(size, rest.limit());
        }

        private Request smaller() {
            return new Request(rest, Math.max(1, pageLimit() / 8), keysLeft, width, hidden, cluster, isRevisionGiven);
        }

        /**
         * Returns whether a smaller page may succeed: a proxy rejected the response's size, or the client aborted it.
         */
        private static boolean isTooLarge(RuntimeException failure) {
            return Refusals.is(failure, Reason.TOO_LARGE)
                    || (failure instanceof ClusterException cluster
                            && cluster.failures().stream()
                                    .anyMatch(one -> one instanceof EndpointFailure.Interrupted interrupted
                                            && interrupted.error().kind() == Kind.CANCELLED));
        }

        /**
         * Builds a page from a response. {@code end} is the end of the requested range, or empty if it was not
         * narrowed.
         */
        private Page page(Get.Result result, Optional<Bytes> end) {
            String source = LongReads.requireCluster(cluster, result.header().clusterId());
            List<KeyValue> all = result.entries();
            List<KeyValue> entries = hidden.isEmpty()
                    ? all
                    : all.stream().filter(entry -> !isHidden(entry)).toList();
            boolean isFull = result.hasMore() && !all.isEmpty();
            if ((!isFull && end.isEmpty()) || (rest.limit() > 0 && entries.size() >= rest.limit())) {
                return new Page(entries, result.position(), Optional.empty());
            }
            Get next = isFull
                    ? rest.after(all.getLast().keyBytes()).atRevision(result.revision())
                    : ScanGets.withRange(
                            rest, new KeyRange(end.orElseThrow(), rest.range().end()));
            // Once the page size has been adjusted, at most double it, because large values may follow small ones.
            long maxSize = size == FIRST_SIZE ? MAX_SIZE : Math.min(MAX_SIZE, 2 * size);
            long fitting = all.isEmpty() ? size : Math.min(maxSize, fitting(all));
            Request request = new Request(
                    rest.limit() == 0 ? next : next.limit(rest.limit() - entries.size()),
                    fitting,
                    (end.isEmpty() ? result.count() : keysLeft) - (isFull ? all.size() : result.count()),
                    width.after(all, isFull, fitting),
                    hidden,
                    source,
                    isRevisionGiven);
            return new Page(entries, result.position(), Optional.of(request));
        }

        private boolean isHidden(KeyValue entry) {
            return hidden.filter(keys -> keys.contains(entry.keyBytes())).isPresent();
        }

        /** Returns how many entries of this average size fit in {@link #TARGET_BYTES}. */
        private static long fitting(List<KeyValue> entries) {
            long bytes = entries.stream()
                    .mapToLong(entry -> ENTRY_OVERHEAD_BYTES
                            + entry.keyBytes().length()
                            + entry.valueBytes().length())
                    .sum();
            return Math.max(1, TARGET_BYTES * (long) entries.size() / bytes);
        }
    }
}
