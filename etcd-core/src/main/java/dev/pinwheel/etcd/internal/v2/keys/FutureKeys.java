package dev.pinwheel.etcd.internal.v2.keys;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.engine.CallSequence;
import dev.pinwheel.etcd.internal.engine.Calls;
import dev.pinwheel.etcd.internal.v2.watch.OpenWatches;
import dev.pinwheel.etcd.v2.keys.AsyncKeysApi;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** The asynchronous API for keys. Thread-safe. */
public final class FutureKeys implements AsyncKeysApi {
    private final Calls calls;
    private final KeysOperations operations;
    private final OpenWatches watches;

    /** Runs the operations as these calls. */
    public FutureKeys(Calls calls, KeysOperations operations, OpenWatches watches) {
        this.calls = calls;
        this.operations = operations;
        this.watches = watches;
    }

    @Override
    public CompletableFuture<KeysResponse> get(String key, GetOptions options) {
        return calls.start(operations.get(key, options));
    }

    @Override
    public CompletableFuture<KeysResponse> set(String key, String value, SetOptions options) {
        return calls.start(operations.set(key, value, options));
    }

    @Override
    public CompletableFuture<KeysResponse> delete(String key, DeleteOptions options) {
        return calls.start(operations.delete(key, options));
    }

    @Override
    public CompletableFuture<KeysResponse> createInOrder(String dir, String value, CreateInOrderOptions options) {
        return calls.start(operations.createInOrder(dir, value, options));
    }

    @Override
    public CompletableFuture<KeysResponse> removeTtl(String key) {
        Calls together = calls.asOne();
        return CallSequence.of(sequence -> removeTtl(sequence, together, key, 1));
    }

    private void removeTtl(CallSequence<KeysResponse> sequence, Calls together, String key, int attempt) {
        sequence.step(together.start(operations.get(key, GetOptions.quorum())), read -> {
            Optional<ApiCall<KeysResponse>> removal = operations.removeTtl(key, read);
            if (removal.isEmpty()) {
                sequence.end(read);
            } else {
                sequence.step(together.start(removal.get()), sequence::end, failure -> {
                    boolean again = failure instanceof KeysException changed
                            && changed.isCompareFailed()
                            && attempt < KeysOperations.TTL_REMOVALS;
                    if (!again) {
                        return Optional.of(failure);
                    }
                    removeTtl(sequence, together, key, attempt + 1);
                    return Optional.empty();
                });
            }
        });
    }

    @Override
    public Flow.Publisher<WatchEvent> watch(String key, WatchOptions options) {
        return watches.publisher(operations.watched(key, options), options, calls);
    }

    @Override
    public AsyncKeysApi namespace(String dir) {
        return new FutureKeys(calls, operations.below(dir), watches);
    }
}
