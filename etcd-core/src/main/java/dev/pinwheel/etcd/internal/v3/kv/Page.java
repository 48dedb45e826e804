package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * One page of a scan (K5).
 *
 * @param entries can be empty, also before the last page
 * @param position of the revision that the whole scan reads
 * @param next reads the next page; empty after the last one
 */
record Page(List<KeyValue> entries, WatchPosition position, Optional<Request> next) {

    /**
     * Reads a page. The first one decides the revision, and tells how many keys follow. If these are many, the next
     * pages are each a {@link StreamedPage}, or else have a {@link PageWidth}.
     *
     * @param rest everything that the scan has not read yet. Its limit is that of the scan.
     * @param size how many entries to read at once with {@code Range}
     * @param keysLeft at most so many keys are in the rest; 0 before the first page
     * @param hidden entries to leave out
     * @param cluster the id of the cluster that the earlier pages come from
     */
    record Request(Get rest, long size, long keysLeft, PageWidth width, Optional<KeyRange> hidden, String cluster) {
        private static final int FIRST_SIZE = 250;
        private static final int MAX_SIZE = 10_000;
        private static final int TARGET_BYTES = 1024 * 1024;
        private static final int BYTES_BESIDE_TEXT = 32; // Revisions, version and lease.

        /** For so few pages, counting the rest each time costs less than avoiding it. */
        private static final int FEW_PAGES = 4;

        static Request first(Get get, Optional<KeyRange> hidden) {
            if (get.isCountOnly() || get.sortKey() != Get.SortKey.KEY || get.sortOrder() != Get.SortOrder.ASCENDING) {
                throw new IllegalArgumentException("a scan reads entries in key order; leave out countOnly() and"
                        + " sortBy(), or use get, which returns everything in one response");
            }
            return new Request(get, FIRST_SIZE, 0, PageWidth.UNKNOWN, hidden, SameClusterCheck.UNKNOWN);
        }

        /** Returns how to read the page. {@code Range} gets a new deadline after a stream has failed (F11.3). */
        Steps<Page> steps(KvOperations operations, Calls calls) {
            Steps<Page> ranged = ranged(operations, size);
            Steps<Page> substitute = options -> ranged.start(options.until(calls.newDeadline()));
            return isMany(withinLimit(keysLeft)) && size >= StreamedPage.FIRST_ENTRIES && !ScanGets.hasFilters(rest)
                    ? new StreamedPage(operations, rest, keysLeft)
                            .steps(result -> page(result, Optional.empty()), substitute)
                    : ranged;
        }

        /** If the response is too large, it asks for fewer entries. */
        private Steps<Page> ranged(KvOperations operations, long entries) {
            long asked = withinLimit(entries);
            Optional<Bytes> end = isMany(keysLeft) ? width.end(rest.range()) : Optional.empty();
            Get get = end.map(key ->
                            ScanGets.withRange(rest, new KeyRange(rest.range().start(), key)))
                    .orElse(rest);
            return operations.get(get.limit(asked)).then(result -> Steps.done(page(result, end)), failure -> {
                if (asked == 1 || !isTooLarge(failure)) {
                    throw failure;
                }
                return ranged(operations, Math.max(1, asked / 8));
            });
        }

        private boolean isMany(long keys) {
            return keys > FEW_PAGES * size;
        }

        private long withinLimit(long entries) {
            return rest.limit() == 0 ? entries : Math.min(entries, rest.limit());
        }

        /** Says whether the client stopped reading, because the response was above the body limit or took too long. */
        private static boolean isTooLarge(RuntimeException failure) {
            return failure instanceof ClusterException cluster
                    && cluster.failures().stream()
                            .anyMatch(one -> one instanceof EndpointFailure.Interrupted interrupted
                                    && interrupted.error().kind() == Kind.CANCELLED);
        }

        /** Returns the page of a read that has reached to {@code end}, or without one to the end of the scan. */
        private Page page(Get.Result result, Optional<Bytes> end) {
            String source = SameClusterCheck.require(cluster, result.header().clusterId());
            List<KeyValue> all = result.entries();
            List<KeyValue> entries = hidden.isEmpty()
                    ? all
                    : all.stream().filter(entry -> !isHidden(entry)).toList();
            boolean isFull = result.hasMore() && !all.isEmpty();
            if ((!isFull && end.isEmpty()) || (rest.limit() > 0 && entries.size() >= rest.limit())) {
                return new Page(entries, result.position(), Optional.empty());
            }
            Get next = isFull
                    ? rest.after(all.get(all.size() - 1).keyBytes()).atRevision(result.revision())
                    : ScanGets.withRange(
                            rest, new KeyRange(end.orElseThrow(), rest.range().end()));
            long fitting = all.isEmpty() ? size : fitting(all);
            Request request = new Request(
                    rest.limit() == 0 ? next : next.limit(rest.limit() - entries.size()),
                    fitting,
                    (end.isEmpty() ? result.count() : keysLeft) - (isFull ? all.size() : result.count()),
                    width.after(all, isFull, fitting),
                    hidden,
                    source);
            return new Page(entries, result.position(), Optional.of(request));
        }

        private boolean isHidden(KeyValue entry) {
            return hidden.filter(keys -> keys.contains(entry.keyBytes())).isPresent();
        }

        /** Returns how many entries like these make a page. */
        private static long fitting(List<KeyValue> entries) {
            long bytes = entries.stream()
                    .mapToLong(entry -> BYTES_BESIDE_TEXT
                            + entry.keyBytes().length()
                            + entry.valueBytes().length())
                    .sum();
            return Math.max(1, Math.min(MAX_SIZE, TARGET_BYTES * (long) entries.size() / bytes));
        }
    }
}
