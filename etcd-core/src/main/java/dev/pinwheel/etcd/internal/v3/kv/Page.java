package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.WatchPosition;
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
 * @param position of the revision that the whole scan reads
 * @param next reads the next page; empty after the last one
 */
record Page(List<KeyValue> entries, WatchPosition position, Optional<Request> next) {

    /**
     * Reads a page.
     *
     * @param rest everything that the scan has not read yet. Its limit is that of the scan.
     * @param size how many entries to read at once
     * @param hidden entries to leave out
     */
    record Request(Get rest, long size, Optional<KeyRange> hidden) {
        private static final int FIRST_SIZE = 250;
        private static final int LARGEST_SIZE = 10_000;
        private static final int USUAL_BYTES = 1024 * 1024;
        private static final int BYTES_BESIDE_TEXT = 32; // Revisions, version and lease.

        static Request first(Get get, Optional<KeyRange> hidden) {
            if (get.isCountOnly() || get.sortKey() != Get.SortKey.KEY || get.sortOrder() != Get.SortOrder.ASCENDING) {
                throw new IllegalArgumentException("a scan reads entries in key order; leave out countOnly() and"
                        + " sortBy(), or use get, which returns everything in one response");
            }
            return new Request(get, FIRST_SIZE, hidden);
        }

        /** Returns how to read the page. If the response is too large, it asks for fewer entries. */
        Steps<Page> steps(KvOperations operations) {
            long asked = rest.limit() == 0 ? size : Math.min(size, rest.limit());
            return operations.get(rest.limit(asked)).then(result -> Steps.done(page(result)), failure -> {
                if (asked == 1 || !isTooLarge(failure)) {
                    throw failure;
                }
                return new Request(rest, Math.max(1, asked / 8), hidden).steps(operations);
            });
        }

        /** Says whether the client stopped reading, because the response was above the body limit or took too long. */
        private static boolean isTooLarge(RuntimeException failure) {
            return failure instanceof ClusterException cluster
                    && cluster.failures().stream()
                            .anyMatch(one -> one instanceof EndpointFailure.Interrupted interrupted
                                    && interrupted.error().kind() == Kind.CANCELLED);
        }

        private Page page(Get.Result result) {
            List<KeyValue> all = result.entries();
            List<KeyValue> entries = hidden.isEmpty()
                    ? all
                    : all.stream().filter(entry -> !isHidden(entry)).toList();
            boolean isLast = !result.hasMore() || all.isEmpty() || (rest.limit() > 0 && entries.size() == rest.limit());
            return new Page(
                    entries, result.position(), isLast ? Optional.empty() : Optional.of(after(result, entries.size())));
        }

        private boolean isHidden(KeyValue entry) {
            return hidden.filter(keys -> keys.contains(entry.keyBytes())).isPresent();
        }

        private Request after(Get.Result result, long taken) {
            List<KeyValue> entries = result.entries();
            Get next = rest.after(entries.get(entries.size() - 1).keyBytes()).atRevision(result.revision());
            long bytes = entries.stream()
                    .mapToLong(entry -> BYTES_BESIDE_TEXT
                            + entry.keyBytes().length()
                            + entry.valueBytes().length())
                    .sum();
            long fitting = Math.max(1, Math.min(LARGEST_SIZE, USUAL_BYTES * (long) entries.size() / bytes));
            return new Request(rest.limit() == 0 ? next : next.limit(rest.limit() - taken), fitting, hidden);
        }
    }
}
