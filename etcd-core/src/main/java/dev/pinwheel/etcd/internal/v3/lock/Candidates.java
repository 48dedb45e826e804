package dev.pinwheel.etcd.internal.v3.lock;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.internal.engine.Steps;
import dev.pinwheel.etcd.internal.v3.Refusals;
import dev.pinwheel.etcd.internal.v3.kv.KvOperations;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the leader among the keys under an election's prefix. */
record Candidates(LockQueue queue, KvOperations operations) {
    /** Returns the leader among some entries. */
    static Optional<KeyValue> leaderOf(LockQueue queue, Stream<KeyValue> entries) {
        return entries.filter(queue::isContender).min(Comparator.comparingLong(KeyValue::createRevision));
    }

    /** Decodes a candidate's value with replacement characters, because other clients may use binary values. */
    static String textOf(Bytes value) {
        return new String(value.toByteArray(), StandardCharsets.UTF_8);
    }

    /** Finds the leader. Reads all pages at the same revision, and starts again if that revision is compacted. */
    Steps<Optional<KeyValue>> leader() {
        return oldest(CandidatePage.first(queue), 0, Optional.empty()).then(Steps::done, failure -> {
            if (Refusals.is(failure, RefusedException.Reason.COMPACTED)) {
                return leader();
            }
            throw failure;
        });
    }

    private Steps<Optional<KeyValue>> oldest(CandidatePage page, long revision, Optional<KeyValue> before) {
        return operations
                .get(page.read().atRevision(revision))
                .then(
                        found -> {
                            Optional<KeyValue> oldest =
                                    leaderOf(queue, Stream.concat(before.stream(), found.entries().stream()));
                            return page.next(found)
                                    .map(next -> oldest(next, found.revision(), oldest))
                                    .orElseGet(() -> Steps.done(oldest));
                        },
                        failure -> oldest(page.smallerAfter(failure).orElseThrow(() -> failure), revision, before));
    }
}
