package dev.pinwheel.etcd.internal.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.internal.v3.watch.RestoreDetector.Sample;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests how the client detects a restore from backup. After reconnecting, it checks that a recently seen entry is still
 * in etcd's history (V4.4).
 */
@SuppressWarnings("NullAway") // The tests pass a null reader, which the detector stores but never calls.
class RestoreDetectorTest {
    private int notices;
    private final RestoreDetector restoreDetector = new RestoreDetector(() -> notices++);

    private static WatchPosition at(String cluster, long revision) {
        return new WatchPosition(WatchPosition.ApiVersion.V3, cluster, revision);
    }

    private static WatchEvent put(long revision, long position) {
        KeyValue entry = new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), revision, revision, 1, 0);
        return new WatchEvent.Put(entry, Optional.empty(), at("7", position));
    }

    private Sample doubtedAfterPut(long revision) {
        restoreDetector.onEvents(List.of(put(revision, revision)), true, null, 0);
        restoreDetector.onNewStream();
        return restoreDetector.pendingCheck().orElseThrow();
    }

    @Test
    void putThatItsTransactionMayHaveDeleted_isNotRead() {
        WatchEvent deletion = new WatchEvent.Delete(Bytes.utf8("a"), 6, Optional.empty(), at("7", 6));
        restoreDetector.onEvents(List.of(put(5, 5), put(6, 5), deletion), true, null, 0);
        restoreDetector.onEvents(List.of(put(7, 7)), false, null, 0);
        restoreDetector.onNewStream();

        assertThat(restoreDetector.pendingCheck()).map(Sample::revision).contains(5L);
    }

    @Test
    void secondStreamBeforeTheResponse_hasItsEntryReadNext() {
        Sample first = doubtedAfterPut(5);
        assertThat(doubtedAfterPut(6)).isEqualTo(first);

        restoreDetector.accept(first);
        assertThat(restoreDetector.pendingCheck()).map(Sample::revision).contains(6L);
        restoreDetector.accept(restoreDetector.pendingCheck().orElseThrow());

        assertThat(restoreDetector.pendingCheck()).isEmpty();
        assertThat(notices).isZero();
    }

    @Test
    void lostHistory_isReportedOnce_andItsLateEventsAreNotRemembered() {
        Sample sample = doubtedAfterPut(5);

        restoreDetector.onMissing(sample, at("7", 9));
        restoreDetector.onMissing(sample, at("7", 9));
        restoreDetector.onEvents(List.of(put(6, 6)), true, null, 0);
        restoreDetector.onNewStream();

        assertThat(notices).isOne();
        assertThat(restoreDetector.pendingCheck()).isEmpty();
    }

    @Test
    void watchThatStartsInTheFuture_isNoGapForOthers() {
        Sample sample = doubtedAfterPut(5);

        restoreDetector.onWentBack(at("7", 5));

        assertThat(notices).isZero();
        assertThat(restoreDetector.pendingCheck()).contains(sample);
    }

    @Test
    void otherCluster_isLeftToEachWatch() {
        doubtedAfterPut(5);

        restoreDetector.onWentBack(at("8", 9));
        restoreDetector.onNewStream();

        assertThat(notices).isZero();
        assertThat(restoreDetector.pendingCheck()).isEmpty();
    }
}
