package dev.pinwheel.etcd.embedded.state.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Wraps a v3 store and its watches, and provides helpers for building requests. */
final class TestStore {
    static final Bytes NO_END = new Bytes("\0");

    private final EtcdVersion version;
    private final Store store;
    private final Watches watches;

    TestStore() {
        this(EtcdVersion.V3_6);
    }

    TestStore(EtcdVersion version) {
        this.version = version;
        this.store = new Store(version, 2);
        this.watches = new Watches(store);
    }

    Store store() {
        return store;
    }

    Watches watches() {
        return watches;
    }

    /** Validates and applies a request and then notifies watches, just as a member would. */
    <R> R execute(StoreRequest<R> request) throws RequestException {
        request.validate(version);
        R result = request.applyTo(store);
        watches.publish();
        return result;
    }

    /** Executes a request, and returns its error if the store rejects it. */
    Optional<RequestError> refusal(StoreRequest<?> request) {
        try {
            execute(request);
            return Optional.empty();
        } catch (RequestException refused) {
            return Optional.of(refused.error());
        }
    }

    /** Returns all entries at the given revision, formatted like "a=1". */
    List<String> contents(long revision) throws RequestException {
        Range all = new Range(
                NO_END, NO_END, revision, 0, SortTarget.KEY, SortOrder.NONE, RevisionBounds.NONE, false, false, false);
        return execute(all).keyValues().stream().map(TestStore::text).toList();
    }

    static List<WatchMessage> takeAll(WatchQueue queue) {
        List<WatchMessage> messages = new ArrayList<>();
        do {
            for (Optional<WatchMessage> next = queue.poll(); next.isPresent(); next = queue.poll()) {
                messages.add(next.get());
            }
        } while (queue.readHistory());
        return messages;
    }

    static List<KeyValue> changes(List<WatchMessage> messages) {
        return messages.stream()
                .flatMap(message -> message.events().stream())
                .map(Event::keyValue)
                .toList();
    }

    static Bytes key(String name) {
        return Bytes.utf8(name);
    }

    static Put put(String key, String value) {
        return Put.of(key(key), key(value));
    }

    static Put put(String key, long lease) {
        return new Put(key(key), Bytes.EMPTY, lease, false, false, false);
    }

    static DeleteRange delete(String key) {
        return delete(key, "");
    }

    static DeleteRange delete(String key, String end) {
        return new DeleteRange(key(key), key(end), true);
    }

    static Transaction transaction(TxnOperation<?>... operations) {
        return new Transaction(List.of(), List.of(operations), List.of());
    }

    static WatchRequest watch(String key, String end, long startRevision) {
        return new WatchRequest(key(key), key(end), startRevision, 0, false, false, false, false, false);
    }

    private static String text(KeyValue keyValue) {
        return keyValue.key() + "=" + keyValue.value();
    }
}
