package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.history.Moment;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.history.TxnModel;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.Condition;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.OperationResult;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads and writes keys. Each workload describes its call's documented behavior as an equivalent transaction, which the
 * checker verifies.
 */
final class KeyWorkloads {

    private KeyWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other("get", actor -> read(actor, actor.dataKey())),
                Workload.other("getRange", KeyWorkloads::readRange),
                Workload.other("scan", actor -> scan(actor, actor.dataRange(), 1)),
                Workload.write("put", KeyWorkloads::put),
                Workload.write(
                        "putWithTtl",
                        actor -> put(actor, newPut(actor, actor.dataKey()).withTtl(actor.ttl()))),
                Workload.write("putsAtOnce", KeyWorkloads::putsAtOnce),
                Workload.write("putsInARow", KeyWorkloads::putsInARow),
                Workload.write("putAll", KeyWorkloads::putAll),
                Workload.write("putIfAbsent", KeyWorkloads::putIfAbsent),
                Workload.write("putIfUnchanged", KeyWorkloads::putIfUnchanged),
                Workload.write("delete", KeyWorkloads::delete),
                Workload.write("deleteRange", KeyWorkloads::deleteRange),
                Workload.write("deleteIfUnchanged", KeyWorkloads::deleteIfUnchanged),
                Workload.write("commit", KeyWorkloads::commit),
                Workload.write("transact", KeyWorkloads::transact),
                Workload.write("transactOnRange", KeyWorkloads::transactOnRange));
    }

    /**
     * Makes a call that should be equivalent to {@code txn}. The {@code fits} predicate checks the call's result
     * against the model's.
     */
    private static <T> T call(Actor actor, Call call, Txn txn, Callable<T> code, BiPredicate<T, TxnModel> fits) {
        call.parts = List.of(txn);
        T result = actor.make(call, code);
        call.fits = model -> fits.test(result, model);
        if (result instanceof OperationResult written) {
            call.revision = OptionalLong.of(written.header().revision());
        }
        return result;
    }

    static Optional<KeyValue> read(Actor actor, String key) {
        return call(
                actor,
                actor.begin("get", 1),
                Txn.when().then(Get.key(key)),
                () -> actor.kv().get(key),
                (entry, model) -> entry.stream().toList().equals(model.first()));
    }

    static Get.Result readRange(Actor actor) {
        Get get = Get.range(actor.dataRange());
        return call(
                actor,
                actor.begin("get", 1),
                Txn.when().then(get),
                () -> actor.kv().get(get),
                (result, model) -> result.entries().equals(model.first()));
    }

    static void scan(Actor actor, KeyRange range, int pages) {
        Get get = Get.range(range);
        Call scan = actor.begin("scan", pages);
        if (pages == 1) {
            actor.journal.note(new Observations.PagedRead(scan, range));
        }
        call(
                actor,
                scan,
                Txn.when().then(get),
                () -> {
                    if (!actor.view.futures()) {
                        return actor.kv().scan(get).stream().toList();
                    }
                    List<KeyValue> entries = new ArrayList<>();
                    actor.await(Subscriptions.consume(actor.asyncKv().scan(get), entries::add));
                    return entries;
                },
                (entries, model) -> entries.equals(model.first()));
    }

    static Put newPut(Actor actor, String key) {
        return Put.of(key, actor.run.newValue()).returnPrevious();
    }

    private static void put(Actor actor) {
        String key = actor.dataKey();
        String value = actor.run.newValue();
        Txn txn = Txn.when().then(Put.of(key, value));
        switch (actor.random.nextInt(3)) {
            case 0 -> call(actor, actor.begin("put", 1), txn, () -> actor.kv().put(key, value), (_, _) -> true);
            case 1 ->
                call(actor, actor.begin("put", 1), txn, () -> actor.kv().put(key, Bytes.utf8(value)), (_, _) -> true);
            default -> put(actor, newPut(actor, key));
        }
    }

    static Put.Result put(Actor actor, Put put) {
        return call(
                actor,
                actor.begin("put", deadlines(put)),
                Txn.when().then(put),
                () -> actor.kv().put(put),
                (result, model) -> result.previous().stream().toList().equals(model.first()));
    }

    /**
     * Returns how many deadline periods a put may take. A put with a TTL gets two, because the lease grant is a
     * separate request.
     */
    private static int deadlines(Put put) {
        return put.ttl().isPresent() ? 2 : 1;
    }

    /** Writes the same key three times, even if some of the puts fail. */
    private static void putsInARow(Actor actor) {
        String key = actor.dataKey();
        for (int i = 0; i < 3; i++) {
            actor.tryRun(() -> put(actor, newPut(actor, key)));
        }
    }

    /** Starts more puts than the client sends concurrently, so that it can batch them. */
    private static void putsAtOnce(Actor actor) {
        putsAtOnce(
                actor,
                IntStream.range(0, 6)
                        .mapToObj(_ -> Put.of(actor.dataKey(), actor.run.newValue()))
                        .map(put -> actor.random.nextInt(4) == 0 ? put.withTtl(actor.ttl()) : put)
                        .toList());
    }

    static void putsAtOnce(Actor actor, List<Put> puts) {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        for (Put put : puts) {
            Call call = actor.begin("put", deadlines(put));
            call.parts = List.of(Txn.when().then(put));
            CompletableFuture<Put.Result> future =
                    actor.make(call, () -> actor.asyncKv().put(put));
            call.end = Moment.NEVER;
            ends.add(future.handle((_, failure) -> {
                actor.finish(call, Optional.ofNullable(failure));
                return call;
            }));
        }
        actor.call(
                "awaitPuts", 2, () -> actor.await(CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))));
    }

    /** Calls {@code putAll} with a duplicate key, which forces a second batch. */
    private static void putAll(Actor actor) {
        List<Put> puts = IntStream.range(0, 4)
                .mapToObj(i -> Put.of(actor.view.key(Keys.data(i)), actor.run.newValue()))
                .toList();
        putAll(actor, puts, 2);
    }

    static void putAll(Actor actor, List<Put> puts, int deadlines) {
        Call call = actor.begin("putAll", deadlines);
        call.parts = puts.stream().map(put -> Txn.when().then(put)).toList();
        actor.make(call, Executors.callable(() -> actor.kv().putAll(puts)));
    }

    private static void putIfAbsent(Actor actor) {
        String key = actor.dataKey();
        Put plain = Put.of(key, actor.run.newValue());
        Put put = actor.random.nextBoolean() ? plain : plain.withTtl(actor.ttl());
        Call call = actor.begin("putIfAbsent", deadlines(put));
        conditional(
                actor,
                call,
                Txn.when(Condition.missing(key)).then(put),
                () -> put.ttl().isEmpty()
                        ? actor.kv().putIfAbsent(key, put.valueBytes().utf8())
                        : actor.kv().putIfAbsent(put));
    }

    private static void putIfUnchanged(Actor actor) {
        read(actor, actor.dataKey()).ifPresent(read -> {
            String value = actor.run.newValue();
            boolean asText = actor.random.nextBoolean();
            conditional(
                    actor,
                    actor.begin("putIfUnchanged", 2),
                    Txn.when(Condition.unchanged(read))
                            .then(Put.of(read.key(), value).keepLease()),
                    () -> asText
                            ? actor.kv().putIfUnchanged(read, value)
                            : actor.kv().putIfUnchanged(read, Bytes.utf8(value)));
        });
    }

    private static void deleteIfUnchanged(Actor actor) {
        read(actor, actor.dataKey())
                .ifPresent(read -> conditional(
                        actor,
                        actor.begin("deleteIfUnchanged", 2),
                        Txn.when(Condition.unchanged(read)).then(Delete.key(read.key())),
                        () -> actor.kv().deleteIfUnchanged(read)));
    }

    private static void conditional(Actor actor, Call call, Txn txn, Callable<Boolean> code) {
        call(actor, call, txn, code, (wrote, model) -> wrote == model.succeeded());
    }

    private static void delete(Actor actor) {
        String key = actor.dataKey();
        call(
                actor,
                actor.begin("delete", 1),
                Txn.when().then(Delete.key(key)),
                () -> actor.kv().delete(key),
                (existed, model) -> existed != model.first().isEmpty());
    }

    private static void deleteRange(Actor actor) {
        Delete delete = Delete.range(actor.dataRange()).returnPrevious();
        call(
                actor,
                actor.begin("delete", 1),
                Txn.when().then(delete),
                () -> actor.kv().delete(delete),
                (result, model) -> result.previous().equals(model.first())
                        && result.deleted() == model.first().size());
    }

    private static void commit(Actor actor) {
        Txn txn = newTxn(actor, 0);
        call(
                actor,
                actor.begin("commit", 2),
                txn,
                () -> actor.kv().commit(txn),
                (result, model) -> model.agreesWith(result));
    }

    /** Returns a random transaction whose operations use the keys with index {@code first} or higher. */
    private static Txn newTxn(Actor actor, int first) {
        String key = actor.dataKey();
        Condition[] conditions = switch (actor.random.nextInt(4)) {
            case 0 -> new Condition[0];
            case 1 -> new Condition[] {Condition.missing(key)};
            case 2 -> new Condition[] {Condition.exists(key)};
            default ->
                new Condition[] {
                    Condition.exists(key), Condition.version(actor.dataKey()).lessThan(2)
                };
        };
        return Txn.when(conditions).then(newBranch(actor, first)).otherwise(newBranch(actor, first));
    }

    private static Operation[] newBranch(Actor actor, int first) {
        List<Operation> branch = new ArrayList<>();
        for (int i = first; i < 3; i++) {
            String key = actor.view.key(Keys.data(i));
            int choice = actor.random.nextInt(9);
            if (choice == 0) {
                branch.add(newTxn(actor, i + 1));
                break;
            } else if (choice <= 3) {
                branch.add(choice == 3 ? newPut(actor, key).withTtl(actor.ttl()) : newPut(actor, key));
            } else if (choice <= 5) {
                branch.add(choice == 4 ? Get.key(key) : Delete.key(key).returnPrevious());
            }
        }
        return branch.toArray(Operation[]::new);
    }

    /**
     * Reads two keys and writes one or two in {@code transact}. If the callback is retried, the journal keeps only the
     * last attempt's operations.
     */
    private static void transact(Actor actor) {
        int first = actor.random.nextInt(3);
        int shape = actor.random.nextInt(4);
        List<String> keys = IntStream.range(first, first + 3)
                .mapToObj(i -> actor.view.key(Keys.data(i)))
                .toList();
        String value = actor.run.newValue();
        Call call = actor.begin("transact", 1);
        Function<Kv.Transaction, Kv.Transaction> work = tx -> {
            Optional<KeyValue> one = tx.get(keys.get(0));
            Optional<KeyValue> two = tx.get(Bytes.utf8(keys.get(1)));
            Txn txn = Txn.when(
                    one.map(Condition::unchanged).orElse(Condition.missing(keys.get(0))),
                    two.map(Condition::unchanged).orElse(Condition.missing(keys.get(1))));
            Put again = Put.of(keys.get(0), value).keepLease();
            Put blind = Put.of(keys.get(2), value);
            call.parts = List.of(
                    switch (shape) {
                        case 0, 1 -> txn.then(again);
                        case 2 -> txn.then(blind);
                        default -> txn.then(blind, Delete.key(keys.get(1)));
                    });
            return switch (shape) {
                case 0 -> tx.put(keys.get(0), value);
                case 1 -> tx.put(keys.get(0), Bytes.utf8(value));
                case 2 -> tx.put(blind);
                default -> tx.put(blind).delete(keys.get(1));
            };
        };
        call.fits = TxnModel::succeeded;
        if (actor.random.nextBoolean()) {
            actor.make(call, () -> actor.kv().transact(work));
        } else {
            call.revision = OptionalLong.of(actor.make(call, () -> actor.kv().transactWithPosition(work))
                    .position()
                    .revision());
        }
    }

    /**
     * Reads all data keys as a range in {@code transact}, then writes one and may delete another. In most runs, a key
     * is created, changed or deleted between the first read and its commit. The model has a condition for each possible
     * key, so it doesn't depend on how the client compares a range.
     */
    private static void transactOnRange(Actor actor) {
        actor.tryRun(() -> put(actor, newPut(actor, actor.dataKey())));
        Put put = Put.of(actor.dataKey(), actor.run.newValue());
        boolean deletes = actor.random.nextBoolean();
        AtomicBoolean isFirstRun = new AtomicBoolean(true);
        Call call = actor.begin("transact", 3);
        actor.make(
                call,
                () -> actor.kv().transact(tx -> {
                    List<KeyValue> entries = tx.get(actor.dataRange());
                    Txn txn = Txn.when(exactly(actor, entries)).then(put);
                    tx.put(put);
                    if (deletes
                            && !entries.isEmpty()
                            && !entries.getLast().keyBytes().equals(put.keyBytes())) {
                        txn = txn.then(Delete.key(entries.getLast().key()));
                        tx.delete(entries.getLast().keyBytes());
                    }
                    call.parts = List.of(txn);
                    call.fits = TxnModel::succeeded;
                    if (isFirstRun.getAndSet(false)) {
                        changeRange(actor, entries);
                    }
                    return tx;
                }));
    }

    /** Creates, changes or deletes a data key, or does nothing. */
    private static void changeRange(Actor actor, List<KeyValue> entries) {
        List<String> existing = entries.stream().map(KeyValue::key).toList();
        Optional<String> first = existing.stream().findFirst();
        switch (actor.random.nextInt(4)) {
            case 0 ->
                dataKeys(actor)
                        .filter(key -> !existing.contains(key))
                        .findFirst()
                        .ifPresent(key -> putInNestedTransaction(actor, key));
            case 1 -> first.ifPresent(key -> putInNestedTransaction(actor, key));
            case 2 -> first.ifPresent(key -> inNestedTransaction(actor, Delete.key(key), nested -> nested.delete(key)));
            default -> {}
        }
    }

    private static Stream<String> dataKeys(Actor actor) {
        return IntStream.range(0, 3).mapToObj(i -> actor.view.key(Keys.data(i)));
    }

    /** Returns conditions that hold only while these entries are the only data keys, and are unchanged. */
    private static List<Condition> exactly(Actor actor, List<KeyValue> entries) {
        return dataKeys(actor)
                .map(key -> entries.stream()
                        .filter(entry -> entry.key().equals(key))
                        .findFirst()
                        .map(Condition::unchanged)
                        .orElse(Condition.missing(key)))
                .toList();
    }

    /** Writes a key from inside a transaction's function, where a plain put is rejected. Ignores a failure. */
    static void putInNestedTransaction(Actor actor, String key) {
        Put put = Put.of(key, actor.run.newValue());
        inNestedTransaction(actor, put, nested -> nested.put(put));
    }

    private static void inNestedTransaction(
            Actor actor, Operation write, Function<Kv.Transaction, Kv.Transaction> work) {
        actor.tryRun(() -> call(
                actor,
                actor.begin("transact", 1),
                Txn.when().then(write),
                () -> actor.kv().transact(work),
                (_, _) -> true));
    }
}
