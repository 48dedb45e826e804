package dev.pinwheel.etcd.embedded.state.v3;

import static dev.pinwheel.etcd.embedded.state.v3.TestStore.changes;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.key;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.put;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.takeAll;
import static dev.pinwheel.etcd.embedded.state.v3.TestStore.watch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the messages that are queued for a v3 watch stream. */
final class WatchQueueTest {
    private final TestStore store = new TestStore();
    private final WatchQueue queue = store.watches().open();

    @Test
    void slowClient_getsAllEventsInOrder_fromTheHistory() throws RequestException {
        queue.create(watch("k", "", 0));
        writeMany(5_000);

        List<WatchMessage> messages = takeAll(queue);

        assertThat(changes(messages))
                .extracting(KeyValue::modRevision)
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(2, 5_001).boxed().toList());
        assertThat(messages).as("the full queue and 5 parts of the history").hasSizeLessThan(200);
        assertThat(messages).allSatisfy(message -> assertThat(message.events()).hasSizeLessThanOrEqualTo(1_000));
    }

    @Test
    void slowClient_isToldOfACompaction() throws RequestException {
        queue.create(watch("k", "", 0));
        writeMany(500);
        store.execute(new Compaction(400));

        assertThat(takeAll(queue)).last().isEqualTo(WatchMessage.compacted(0, 400));
    }

    @Test
    void compactedWatch_keepsItsIdUntilTheClientCancelsIt() throws RequestException {
        WatchRequest old = new WatchRequest(key("k"), Bytes.EMPTY, 2, 7, false, false, false, false, false);
        writeMany(5);
        store.execute(new Compaction(4));
        queue.create(old);
        queue.create(watch("k", "", 0));
        takeAll(queue);

        queue.create(old);
        assertThat(takeAll(queue)).singleElement().matches(WatchMessage::isCanceled);
        queue.reportProgress();
        assertThat(takeAll(queue)).isEmpty();
        queue.cancel(7);
        queue.reportProgress();
        assertThat(takeAll(queue)).containsExactly(WatchMessage.canceled(6, 7), WatchMessage.progress(6, -1));
    }

    @Test
    void negativeRevision_countsAsCompacted() {
        queue.create(watch("k", "", -1));

        assertThat(takeAll(queue)).last().isEqualTo(WatchMessage.compacted(0, -1));
    }

    @Test
    void rareEvents_areFoundAmongManyChanges() throws RequestException {
        store.execute(put("rare/a", "1"));
        writeMany(3_000);
        store.execute(put("rare/b", "1"));
        writeMany(3_000);
        queue.create(watch("rare/", "rare0", 1));

        assertThat(changes(takeAll(queue)))
                .extracting(change -> change.key().toString())
                .containsExactly("rare/a", "rare/b");
    }

    @Test
    void newContent_continuesWatchesWithTheMissedEvents() throws RequestException {
        TestStore other = new TestStore();
        queue.create(watch("k", "", 0));
        queue.create(watch("k", "", 4));
        for (TestStore each : List.of(store, other)) {
            each.execute(put("k", "1"));
        }
        other.execute(put("k", "2"));
        other.execute(put("k", "3"));

        store.store().recoverFrom(other.store());
        assertThat(store.watches().recover()).containsExactly(queue);
        store.execute(put("k", "4"));

        List<WatchMessage> messages = takeAll(queue);
        assertThat(revisions(messages, 0)).containsExactly(2L, 3L, 4L, 5L);
        assertThat(revisions(messages, 1)).containsExactly(4L, 5L);
    }

    @Test
    void largeMessage_isSplitIfTheClientWantsIt() throws RequestException {
        for (int i = 0; i < 3; i++) {
            store.execute(put("k", "x".repeat(1_000_000)));
        }
        queue.create(new WatchRequest(key("k"), Bytes.EMPTY, 1, 0, false, false, false, false, true));

        assertThat(takeAll(queue).stream().skip(1))
                .extracting(
                        WatchMessage::isFragment, message -> message.events().size())
                .containsExactly(tuple(true, 2), tuple(false, 1));
    }

    @Test
    void progress_isReportedOnlyIfAllWatchesAreUpToDate() throws RequestException {
        store.execute(put("k", "1"));
        queue.reportProgress();
        queue.create(watch("k", "", 1));
        queue.reportProgress();
        assertThat(takeAll(queue)).hasSize(2);

        queue.reportProgress();

        assertThat(takeAll(queue)).containsExactly(WatchMessage.progress(2, -1));
    }

    @Test
    void closedQueue_getsNoEvents() throws RequestException {
        queue.create(watch("k", "", 0));
        queue.create(watch("a", "z", 0));

        queue.close();
        store.execute(put("k", "1"));

        assertThat(takeAll(queue)).isEmpty();
    }

    private void writeMany(int count) throws RequestException {
        for (int i = 0; i < count; i++) {
            store.execute(put("k", "v"));
        }
    }

    private static List<Long> revisions(List<WatchMessage> messages, long watch) {
        return changes(messages.stream()
                        .filter(message -> message.watchId() == watch)
                        .toList())
                .stream()
                .map(KeyValue::modRevision)
                .toList();
    }
}
