package dev.pinwheel.etcd.internal.v3.kv;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallSequence;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v3.watch.RangeRead;
import dev.pinwheel.etcd.internal.v3.watch.RangeReader;
import dev.pinwheel.etcd.internal.v3.watch.WatchedRange;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a watched range, page by page. Each page has the deadline of the calls.
 *
 * @param hidden keys to leave out
 */
record RangeReads(Calls calls, KvOperations operations, KeyRange range, Optional<KeyRange> hidden)
        implements RangeReader {
    private static final int ATTEMPTS = 3;

    /** Returns what a watch of the range needs. */
    static WatchedRange of(KeyRange range, Calls calls, KvOperations operations) {
        return of(range, calls, operations, Optional.empty());
    }

    /** Returns what a watch of the range needs. A watch of more than the guards leaves them out. */
    static WatchedRange of(KeyRange range, Calls calls, KvOperations operations, GuardKeys guards) {
        return of(range, calls, operations, guards.within(range, operations.namespace()));
    }

    private static WatchedRange of(KeyRange range, Calls calls, KvOperations operations, Optional<KeyRange> hidden) {
        RangeReads reads = new RangeReads(calls.onEngine(), operations, range, hidden);
        return new WatchedRange(range, operations.namespace(), reads, hidden);
    }

    @Override
    public RangeRead await(boolean withEntries) {
        return withEntries ? calls.withoutDeadline().join("reading " + range, start(true)) : calls.await(revision());
    }

    @Override
    public CompletableFuture<RangeRead> start(boolean withEntries) {
        return withEntries ? entries() : calls.start(revision());
    }

    @Override
    public CompletableFuture<Get.Result> modifiedAfter(long revision) {
        List<KeyRange> parts = hidden.map(keys -> GuardKeys.around(range, keys)).orElseGet(() -> List.of(range));
        Get[] reads = parts.stream()
                .map(part -> Get.range(part)
                        .modifiedBetween(revision + 1, Long.MAX_VALUE)
                        .keysOnly()
                        .limit(1))
                .toArray(Get[]::new);
        return reads.length == 1
                ? calls.start(operations.get(reads[0]))
                : calls.start(operations.read(reads).map(both -> sum(both.get(0), both.get(1))));
    }

    private static Get.Result sum(Get.Result one, Get.Result other) {
        List<KeyValue> entries = new ArrayList<>(one.entries());
        entries.addAll(other.entries());
        return new Get.Result(one.header(), entries, one.count() + other.count(), false, one.revision());
    }

    /** Counts a single key, which costs etcd less than the range, and needs no other permission. */
    private ApiCall<RangeRead> revision() {
        return operations
                .get(Get.range(KeyRange.key(range.start())).countOnly())
                .map(result -> new RangeRead(List.of(), result.position()));
    }

    private CompletableFuture<RangeRead> entries() {
        return CallSequence.of(
                sequence -> read(sequence, Page.Request.first(Get.range(range), hidden), List.of(), ATTEMPTS));
    }

    /** Reads the next page. If the cluster has compacted the revision of the first one, begins again. */
    private void read(CallSequence<RangeRead> sequence, Page.Request next, List<KeyValue> before, int attemptsLeft) {
        sequence.step(
                next.plan(operations).start(calls),
                page -> {
                    List<KeyValue> entries = before.isEmpty() ? new ArrayList<>() : before;
                    entries.addAll(page.entries());
                    page.next()
                            .ifPresentOrElse(
                                    more -> read(sequence, more, entries, attemptsLeft),
                                    () -> sequence.end(new RangeRead(entries, page.position())));
                },
                failure -> {
                    boolean isCompacted =
                            failure instanceof RefusedException refused && refused.reason() == Reason.COMPACTED;
                    if (!isCompacted || attemptsLeft == 1) {
                        return Optional.of(failure);
                    }
                    read(sequence, Page.Request.first(Get.range(range), hidden), List.of(), attemptsLeft - 1);
                    return Optional.empty();
                });
    }
}
