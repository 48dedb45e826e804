package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.DeleteRange;
import dev.pinwheel.etcd.embedded.state.v3.KeyValue;
import dev.pinwheel.etcd.embedded.state.v3.Put;
import dev.pinwheel.etcd.embedded.state.v3.Range;
import dev.pinwheel.etcd.embedded.state.v3.RangeResult;
import dev.pinwheel.etcd.embedded.state.v3.Transaction;
import dev.pinwheel.etcd.embedded.state.v3.TransactionResult;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.proto.ProtoMessage;
import java.util.List;

/** Implements etcd's Lock service. */
final class LockService {
    private final V3Member member;
    private final GuardedStore store;

    LockService(V3Member member, GuardedStore store) {
        this.member = member;
        this.store = store;
    }

    void addTo(Methods methods) {
        methods.service("v3lockpb.Lock").single("Lock", this::lock).single("Unlock", this::unlock);
    }

    private void lock(Call call, ProtoMessage request) {
        Bytes lock = request.bytes(1);
        Recipe recipe = new Recipe(call, member, store);
        recipe.withLease(request.number(2), id -> {
            Bytes key = Recipe.key(lock, id);
            recipe.execute(acquisition(lock, key, id), result -> acquired(call, recipe, lock, key, result));
        });
    }

    /**
     * Returns a transaction that creates the contender's key if it is missing, and reads the oldest key, which owns the
     * lock.
     */
    private static Transaction acquisition(Bytes lock, Bytes key, long lease) {
        Range owner = Recipe.oldest(lock);
        return new Transaction(
                List.of(Recipe.createdAt(key, 0)),
                List.of(new Put(key, Bytes.EMPTY, lease, false, false, false), owner),
                List.of(Range.of(key), owner));
    }

    private void acquired(Call call, Recipe recipe, Bytes lock, Bytes key, TransactionResult result) {
        long created = result.succeeded() ? result.revision() : createRevision(result, 0);
        if (createRevision(result, 1) == created) {
            respond(call, result.revision(), key);
            return;
        }
        Runnable stopWaiting = recipe.resignAtEnd(new DeleteRange(key, Bytes.EMPTY, false));
        recipe.awaitOlder(
                lock,
                created,
                () -> recipe.execute(Range.of(key), own -> {
                    stopWaiting.run();
                    if (own.keyValues().isEmpty() && member.isAtLeast(EtcdVersion.V3_5)) {
                        recipe.fail("mutex: session is expired");
                    } else {
                        respond(call, own.revision(), key);
                    }
                }));
    }

    private void unlock(Call call, ProtoMessage request) {
        DeleteRange deletion = new DeleteRange(request.bytes(1), Bytes.EMPTY, false);
        new Recipe(call, member, store).execute(deletion, deleted -> respond(call, deleted.revision(), Bytes.EMPTY));
    }

    private void respond(Call call, long revision, Bytes key) {
        call.respond(response -> response.message(1, member.header(revision)).bytes(2, key));
    }

    private static long createRevision(TransactionResult result, int index) {
        List<KeyValue> found = ((RangeResult) result.results().get(index)).keyValues();
        return found.get(0).createRevision();
    }
}
