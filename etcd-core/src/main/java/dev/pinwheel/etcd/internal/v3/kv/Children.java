package dev.pinwheel.etcd.internal.v3.kv;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs one {@code Kv.children} call: sends a {@link ChildSearch}'s reads, all at the first response's revision.
 *
 * @param prefix empty, or ends with a slash
 */
record Children(KvView view, String prefix) {
    private static final int MAX_READS = 128; // As many as etcd accepts in a transaction by default.

    private record Found(List<Get.Result> results, long revision, String cluster) {}

    static Children of(KvView view, String prefix) {
        boolean isComplete = requireNonNull(prefix, "prefix").isEmpty() || prefix.endsWith("/");
        return new Children(view, isComplete ? prefix : prefix + "/");
    }

    /** Returns the steps of the search. Each request gets a new deadline from {@code calls}. */
    Steps<List<String>> steps(Calls calls) {
        return LongReads.restartIfCompacted(() -> {
            ChildSearch search = new ChildSearch(Bytes.utf8(prefix), ranges());
            return readRemaining(calls, search, 0, LongReads.UNKNOWN_CLUSTER, MAX_READS);
        });
    }

    /** Returns the ranges to search, excluding the prefix itself and the guard keys of exactly-once writes. */
    private List<KeyRange> ranges() {
        KeyRange below = prefix.isEmpty()
                ? KeyRange.all()
                : new KeyRange(
                        Bytes.utf8(prefix + "\0"), KeyRange.prefix(prefix).end());
        return view.services()
                .guards()
                .within(below, view.operations().namespace())
                .map(guards -> GuardKeys.around(below, guards))
                .orElseGet(() -> List.of(below));
    }

    private Steps<List<String>> readRemaining(
            Calls calls, ChildSearch search, long revision, String cluster, int maxReads) {
        Get[] reads = search.next(maxReads).stream()
                .map(read -> read.atRevision(revision))
                .toArray(Get[]::new);
        if (reads.length == 0) {
            return Steps.done(search.names());
        }
        Steps<Found> request = context -> request(reads).start(context.withDeadline(calls.newDeadline()));
        return request.then(
                found -> {
                    String source = LongReads.requireCluster(cluster, found.cluster());
                    found.results().forEach(search::found);
                    return readRemaining(calls, search, revision == 0 ? found.revision() : revision, source, maxReads);
                },
                failure -> {
                    if (reads.length == 1 || !Refusals.is(failure, Reason.TOO_LARGE)) {
                        throw failure;
                    }
                    // The server's limits are below the defaults, so retry with half as many reads.
                    return readRemaining(calls, search, revision, cluster, reads.length / 2);
                });
    }

    private Steps<Found> request(Get[] reads) {
        KvOperations operations = view.operations().named(() -> "children(" + Bytes.utf8(prefix) + ")");
        if (reads.length == 1) {
            return operations
                    .get(reads[0])
                    .map(result -> new Found(
                            List.of(result), result.revision(), result.header().clusterId()));
        }
        return operations
                .read(reads)
                .map(all -> new Found(
                        IntStream.range(0, reads.length).mapToObj(all::get).toList(),
                        all.header().revision(),
                        all.header().clusterId()));
    }

    @Override
    public String toString() {
        return "the children of " + Bytes.utf8(prefix);
    }
}
