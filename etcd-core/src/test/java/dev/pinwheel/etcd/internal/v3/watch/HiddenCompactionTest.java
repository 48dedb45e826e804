package dev.pinwheel.etcd.internal.v3.watch;

import static dev.pinwheel.etcd.internal.client.ScriptedWatches.next;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.put;
import static dev.pinwheel.etcd.internal.client.ScriptedWatches.requested;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.FIRST;
import static dev.pinwheel.etcd.internal.v3.wire.FakeWatches.created;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedStream;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches;
import dev.pinwheel.etcd.internal.v3.wire.FakeWatches.Request;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import dev.pinwheel.etcd.v3.watch.Watcher;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches that resume after revision 4, on a member that may skip compacted revisions without saying so. */
class HiddenCompactionTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final Duration READ_TIME = Duration.ofMillis(300);
    private static final Reaction COMPACTED =
            ScriptedTransport.grpcError(11, "etcdserver: mvcc: required revision has been compacted");

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AutoClose
    private final EtcdClient client = etcd.client();

    private Watcher watch(String version) {
        etcd.version(version);
        return client.kv().watch(KeyRange.all(), WatchOptions.after(4));
    }

    /** Delays the response to the next read, so that the stream's responses arrive first. */
    private void respondLate(Reaction reaction) {
        etcd.then(_ -> new Reaction.Late(READ_TIME, reaction));
    }

    private static long nextRevision(Watcher watcher) {
        return watcher.next(SOON).orElseThrow().position().revision();
    }

    private static void assertGapAfterRevision4(Watcher watcher) {
        assertThatThrownBy(() -> watcher.next(SOON)).isInstanceOfSatisfying(WatchGapException.class, gap -> {
            assertThat(gap.reason()).isEqualTo(GapReason.HISTORY_CLEARED);
            assertThat(gap.from()).isEqualTo(5);
        });
        assertThat(watcher.position().revision()).isEqualTo(4);
    }

    @ParameterizedTest // V1.4
    @CsvSource({"3.4.23", "3.4.30", "3.5.12", "unknown"})
    void compactedStart_isAGap_beforeAnyLaterChange(String version) throws InterruptedException {
        respondLate(COMPACTED);
        try (Watcher watcher = watch(version)) {
            requested(etcd).send(created(FIRST, 9), FakeWatches.progress(FIRST, 9), put(FIRST, 10));

            assertGapAfterRevision4(watcher);
        }
    }

    @Test // V1.4
    void compactedStart_ofAQuietRange_isAGap() throws InterruptedException {
        respondLate(COMPACTED);
        try (Watcher watcher = watch("3.4.23")) {
            requested(etcd).send(created(FIRST, 5));

            assertGapAfterRevision4(watcher);
        }
    }

    @Test // V1.4: A compaction at revision 5 keeps that revision's put, but drops its deletions.
    void compactedStart_isAGap_evenIfAPutOfTheFirstRevisionArrives() throws InterruptedException {
        respondLate(COMPACTED);
        try (Watcher watcher = watch("3.4.23")) {
            requested(etcd).send(created(FIRST, 9), put(FIRST, 5));

            assertGapAfterRevision4(watcher);
        }
    }

    @ParameterizedTest // V1.4
    @ValueSource(strings = {"one key", "only puts", "change at the early start"})
    void compaction_afterAChangeThatRulesOutALoss_isNoGap(String proof) throws InterruptedException {
        respondLate(COMPACTED);
        etcd.version("3.4.23");
        KeyRange range = proof.equals("one key") ? KeyRange.key("a") : KeyRange.all();
        WatchOptions options = WatchOptions.after(4);
        try (Watcher watcher =
                client.kv().watch(range, proof.equals("only puts") ? options.withoutDeletes() : options)) {
            ScriptedStream member = requested(etcd).send(created(FIRST, 9));
            if (proof.equals("change at the early start")) {
                member.send(put(FIRST, 4));
            }
            member.send(put(FIRST, 5));

            assertThat(nextRevision(watcher)).isEqualTo(5);
            assertThat(watcher.next(READ_TIME.multipliedBy(2))).isEmpty();
        }
    }

    @Test // V1.4
    void keptStart_deliversTheHeldChangesInOrder() throws InterruptedException {
        etcd.then(read -> new Reaction.Late(READ_TIME, etcd.answer(read)));
        try (Watcher watcher = watch("3.4.23")) {
            ScriptedStream member = requested(etcd).send(created(FIRST, 9), put(FIRST, 7), put(FIRST, 10));

            assertThat(List.of(nextRevision(watcher), nextRevision(watcher))).containsExactly(7L, 10L);
            member.send(put(FIRST, 11));
            assertThat(nextRevision(watcher)).isEqualTo(11);
        }
    }

    @Test // V1.4
    void sharedRead_thatFindsACompaction_isAGapOnlyForTheOlderWatch() throws InterruptedException {
        etcd.then(read -> new Reaction.Late(READ_TIME, etcd.answer(read)));
        respondLate(COMPACTED);
        etcd.version("3.4.23");
        try (Watcher first = client.kv().watch(KeyRange.all(), WatchOptions.after(8));
                Watcher newer = client.kv().watch(KeyRange.all(), WatchOptions.after(7));
                Watcher older = watch("3.4.23")) {
            ScriptedStream member = requested(etcd).send(created(FIRST, 9));
            next(member);
            next(member);
            member.send(created(FIRST + 1, 9), created(FIRST + 2, 9), put(FIRST, 10), put(FIRST + 1, 10));

            assertGapAfterRevision4(older);
            assertThat(List.of(nextRevision(first), nextRevision(newer))).containsOnly(10L);
        }
    }

    @Test // V1.4
    void failedCheck_isRepeated() throws InterruptedException {
        respondLate(ScriptedTransport.grpcError(11, "etcdserver: mvcc: required revision is a future revision"));
        respondLate(COMPACTED);
        try (Watcher watcher = watch("3.4.23")) {
            ScriptedStream member = requested(etcd).send(created(FIRST, 9), put(FIRST, 10));
            assertThat(next(member)).isEqualTo(new Request(Request.Kind.CANCEL, FIRST));
            assertThat(next(member)).isEqualTo(new Request(Request.Kind.CREATE, 4));
            member.send(created(FIRST + 1, 10), put(FIRST + 1, 11));

            assertGapAfterRevision4(watcher);
        }
    }

    @Test // V1.4
    void deniedCheck_endsTheWatch() throws InterruptedException {
        respondLate(ScriptedTransport.grpcError(7, "etcdserver: permission denied"));
        try (Watcher watcher = watch("3.4.23")) {
            requested(etcd).send(created(FIRST, 9), put(FIRST, 10));

            assertThatThrownBy(() -> watcher.next(SOON)).isInstanceOf(RefusedException.class);
        }
    }

    @ParameterizedTest // V1.4
    @CsvSource(textBlock = """
            # version, member's revision, first change
            # The watch needs nothing from the past.
            3.4.23, 4, 7
            # These releases report the compaction themselves.
            3.4.31, 9, 7
            3.5.13, 9, 7
            """)
    void compactionThatHidNothing_isNoGap(String version, long present, long first) throws InterruptedException {
        respondLate(COMPACTED);
        try (Watcher watcher = watch(version)) {
            requested(etcd).send(created(FIRST, present), put(FIRST, first));

            assertThat(nextRevision(watcher)).isEqualTo(first);
            assertThat(watcher.next(READ_TIME.multipliedBy(2))).isEmpty();
        }
    }
}
