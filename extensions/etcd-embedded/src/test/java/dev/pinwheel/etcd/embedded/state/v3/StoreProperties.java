package dev.pinwheel.etcd.embedded.state.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Compares the store with a simple model. */
final class StoreProperties {

    @Property(tries = 200)
    void anyRequests_haveTheEffectsOfTheModel(@ForAll("requests") List<StoreRequest<?>> requests)
            throws RequestException {
        TestStore store = new TestStore();
        ModelStore model = new ModelStore();
        WatchQueue live = store.watches().open();
        live.create(new WatchRequest(TestStore.NO_END, TestStore.NO_END, 0, 0, false, false, true, false, false));
        for (StoreRequest<?> request : requests) {
            if (store.refusal(request).isEmpty() && request instanceof TxnOperation<?> operation) {
                model.apply(operation);
            }
        }

        long compacted = Math.max(1, store.store().compacted());
        assertThat(store.store().revision()).isEqualTo(model.revision());
        for (long revision = compacted; revision <= model.revision(); revision++) {
            assertThat(readAll(store, revision)).isEqualTo(model.at(revision));
        }
        assertThat(eventsOf(live))
                .isEqualTo(model.changesFrom(1).stream()
                        .map(change -> event(model, change))
                        .toList());
        for (long start = 1; start <= model.revision(); start++) {
            assertWatchFrom(store, model, start, compacted);
        }
    }

    @Provide
    Arbitrary<List<StoreRequest<?>>> requests() {
        Arbitrary<StoreRequest<?>> compactions =
                Arbitraries.longs().between(1, 30).map(Compaction::new);
        Arbitrary<StoreRequest<?>> operations = operations().map(operation -> operation);
        Arbitrary<StoreRequest<?>> transactions =
                operations().list().ofMaxSize(4).map(some -> new Transaction(List.of(), some, List.of()));
        return Arbitraries.frequencyOf(Tuple.of(6, operations), Tuple.of(3, transactions), Tuple.of(1, compactions))
                .list()
                .ofMaxSize(50);
    }

    private static Arbitrary<TxnOperation<?>> operations() {
        Arbitrary<Bytes> keys = Arbitraries.of("a", "b", "c", "cc", "d").map(Bytes::utf8);
        Arbitrary<Bytes> ends = Arbitraries.of("", "", "b", "cc", "e", "\0").map(Bytes::utf8);
        Arbitrary<TxnOperation<?>> puts = keys.map(key -> Put.of(key, key));
        return Arbitraries.frequencyOf(
                Tuple.of(3, puts),
                Tuple.of(1, Combinators.combine(keys, ends).as((key, end) -> new DeleteRange(key, end, false))));
    }

    private static List<KeyValue> readAll(TestStore store, long revision) throws RequestException {
        Range range = new Range(
                TestStore.NO_END,
                TestStore.NO_END,
                revision,
                0,
                SortTarget.KEY,
                SortOrder.NONE,
                RevisionBounds.NONE,
                false,
                false,
                false);
        return store.execute(range).keyValues();
    }

    private static List<Event> eventsOf(WatchQueue queue) {
        return TestStore.takeAll(queue).stream()
                .flatMap(message -> message.events().stream())
                .toList();
    }

    private static Event event(ModelStore model, KeyValue change) {
        Optional<KeyValue> previous =
                change.isCreation() ? Optional.empty() : model.at(change.modRevision() - 1, change.key());
        return new Event(change, previous);
    }

    private static void assertWatchFrom(TestStore store, ModelStore model, long start, long compacted) {
        WatchQueue queue = store.watches().open();
        queue.create(TestStore.watch("\0", "\0", start));
        List<WatchMessage> messages = TestStore.takeAll(queue);
        if (start < compacted) {
            assertThat(messages)
                    .last()
                    .extracting(WatchMessage::compactRevision)
                    .isEqualTo(compacted);
        } else {
            assertThat(TestStore.changes(messages)).isEqualTo(model.changesFrom(start));
        }
    }
}
