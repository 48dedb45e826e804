package dev.pinwheel.etcd.tests.heap;

import dev.pinwheel.etcd.CallCancelledException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.internal.client.CoreClientProvider;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.testing.FullHeap;
import dev.pinwheel.etcd.tests.support.Timeouts;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent.Change;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import dev.pinwheel.etcd.v3.watch.Mirror;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs one scenario of {@link FullHeapTest} in a small heap, and throws if the client breaks a guarantee. */
final class FullHeapProgram {
    private static final int MAX_EVENTS = 100;

    private final String endpoint;
    private final String key;
    private final int room;
    private final FullHeap heap = new FullHeap();
    private final PausableRuntime v2Runtime = new PausableRuntime();
    private final CompletableFuture<Boolean> written = new CompletableFuture<>();
    private volatile boolean isHeapFreeAgain;

    // Recording an event must not allocate, or the program itself could drop it.
    private final Object[] events = new Object[MAX_EVENTS];
    private int eventCount;

    private FullHeapProgram(String endpoint, String scenario, int room) {
        this.endpoint = endpoint;
        this.key = "/" + scenario + room;
        this.room = room;
    }

    /** The arguments are the endpoint, the scenario, and how many bytes are free in each run. */
    public static void main(String[] arguments) throws Exception {
        for (String room : List.of(arguments).subList(2, arguments.length)) {
            new FullHeapProgram(arguments[0], arguments[1], Integer.parseInt(room)).run(arguments[1]);
        }
    }

    private void run(String scenario) throws Exception {
        if (scenario.equals("v2")) {
            watchV2();
            return;
        }
        try (EtcdClient writer =
                        Timeouts.steady(V3Clients.builder()).endpoints(endpoint).build();
                EtcdClient etcd = Timeouts.steady(EtcdClient.builder())
                        .endpoints(endpoint)
                        .transport(squeezed(V3Clients.TRANSPORT))
                        .build()) {
            Consumer<String> write = value -> writer.kv().put(key, value);
            KeyRange range = KeyRange.key(key);
            switch (scenario) {
                case "watcher" -> {
                    var watcher = etcd.kv().watch(range);
                    expectChangeOrEnd(write, drain(watcher::next));
                }
                case "consumer" -> {
                    Future<?> end = etcd.async().kv().watch(range, WatchOptions.fromSnapshot(), this::record);
                    expectChangeOrEnd(write, end::isDone);
                }
                case "onKeyChanges" ->
                    expectChangeOrEnd(write, etcd.kv().mirror(range).onKeyChanges(this::record)::isDone);
                case "onChange" -> {
                    var mirror = etcd.kv().mirror(range);
                    mirror.onChange(this::record);
                    expectChangeOrEnd(write, () -> fails(mirror::entries));
                }
                case "observer" -> {
                    // Write the candidate's key directly, because a real leader could lose its lease meanwhile.
                    var lease = writer.leases().grant(Duration.ofHours(1));
                    var _ = lease.detach();
                    String candidate = key + "/" + Long.toHexString(lease.id());
                    try (var _ = etcd.elections().observe(key, this::record)) {
                        expectChangeOrEnd(
                                value ->
                                        writer.kv().put(Put.of(candidate, value).withLease(lease.id())),
                                () -> false);
                    }
                }
                case "timers" -> missTimers(etcd, write);
                case "decoding" -> decodeTooMuch(writer);
                default -> throw new IllegalArgumentException(scenario);
            }
        }
    }

    /**
     * Keeps the timer and the reader asleep while the heap is full, because they could open another poll and use up the
     * free bytes. Other threads can still use them up, and the watch then loses its poll. It sends that poll again only
     * after a timeout of about a minute, so its clock runs faster while the program waits.
     */
    private void watchV2() {
        try (EtcdV2Client writer = Timeouts.steady(CoreClientProvider.newV2Builder(v2Runtime))
                        .endpoints(endpoint)
                        .transport("okhttp")
                        .build();
                EtcdV2Client etcd = Timeouts.steady(CoreClientProvider.newV2Builder(v2Runtime))
                        .endpoints(endpoint)
                        .transport(squeezed("okhttp"))
                        .build()) {
            var watcher = etcd.keys().watcher(key);
            expectChangeOrEnd(value -> writer.keys().set(key, value), drain(watcher::next));
        }
    }

    /** Returns a transport that delivers the second change while the heap is full. */
    private TransportFactory squeezed(String transport) {
        return new InterceptedTransport(transport, "second", delivery -> {
            if (isHeapFreeAgain) {
                delivery.run(); // An observer rereads the value on the client's other transport.
                return;
            }
            written.join();
            try {
                v2Runtime.whilePaused(() -> heap.during(room, 100, delivery));
            } finally {
                isHeapFreeAgain = true;
            }
        });
    }

    private void expectChangeOrEnd(Consumer<String> write, BooleanSupplier hasEnded) {
        write.accept("first");
        await("the first change", () -> hasSeen("first"));
        write.accept("second");
        written.complete(true);
        while (!isHeapFreeAgain) {
            FullHeap.hold(10);
        }
        for (String value : List.of("second", "third")) {
            await("the " + value + " change or a failure", () -> hasSeen(value) || hasEnded.getAsBoolean());
            write.accept("third");
        }
    }

    /** Keeps the heap full while a lease runs out, and while the watch stream's first check is due. */
    private void missTimers(EtcdClient etcd, Consumer<String> write) {
        var watcher = etcd.kv().watch(KeyRange.key(key));
        BooleanSupplier hasEnded = drain(watcher::next);
        write.accept("first");
        await("the first change", () -> hasSeen("first"));
        String lost = "lost";
        etcd.leases().grant(Duration.ofSeconds(4)).onLost(() -> record(lost));

        var unusedTime = Instant.now(); // Initializes the clock's classes, as any application's first log line does.
        var unusedClass = ChronoField.class; // Loads the class, but does not initialize it.
        heap.during(room, 5_200, FullHeapProgram::breakDateFormatting);

        await("the lease's loss", () -> hasSeen(lost));
        write.accept("third");
        await("a later change or a failure", () -> hasSeen("third") || hasEnded.getAsBoolean());
    }

    /** A logger's first timestamp can run out of memory in a class initializer, which the JVM never retries. */
    private static void breakDateFormatting() {
        try {
            var _ = ChronoField.values();
        } catch (Error _) {
            // The class is now unusable.
        }
    }

    /** Reads the test's short entries so often that the response fits into the heap, but its entries do not. */
    private void decodeTooMuch(EtcdClient etcd) {
        List<Operation> operations = new ArrayList<>(Collections.nCopies(100, Get.prefix("e")));
        operations.add(Put.of(key, "applied"));
        try {
            var _ = etcd.kv().commit(Txn.when().then(operations));
            throw new AssertionError("the entries fit into the heap");
        } catch (CallCancelledException failure) {
            if (failure.outcome() != Outcome.UNKNOWN || !(failure.getCause() instanceof OutOfMemoryError)) {
                throw failure;
            }
        }
        await("the transaction's put", () -> etcd.kv().get(key).isPresent());
    }

    /** Records a watcher's events on another thread, and returns a test for whether the watcher has thrown. */
    private BooleanSupplier drain(Supplier<Object> next) {
        Thread reader = Thread.ofPlatform().daemon().start(() -> {
            while (true) {
                record(next.get());
            }
        });
        return () -> !reader.isAlive();
    }

    private synchronized void record(Object event) {
        events[eventCount++] = event;
    }

    private synchronized boolean hasSeen(String value) {
        return Arrays.stream(events, 0, eventCount)
                .flatMap(FullHeapProgram::valuesOf)
                .anyMatch(value::equals);
    }

    private static Stream<String> valuesOf(Object event) {
        if (event instanceof List<?> entries) {
            return entries.stream().map(entry -> ((KeyValue) entry).value());
        } else if (event instanceof WatchEvent.Snapshot snapshot) {
            return valuesOf(snapshot.entries());
        } else if (event instanceof WatchEvent.Put put) {
            return Stream.of(put.entry().value());
        } else if (event instanceof Mirror.Changes changes) {
            return changes.keys().stream().map(change -> change.entry().value());
        } else if (event instanceof Change change) {
            return Stream.of(change.node().value());
        }
        return event instanceof Optional<?> leader ? leader.stream().map(String::valueOf) : Stream.of(event.toString());
    }

    private static boolean fails(Supplier<?> read) {
        try {
            var _ = read.get();
            return false;
        } catch (CallCancelledException ended) {
            return true;
        }
    }

    /** Polls without Awaitility, which would use threads and much of the heap. */
    private void await(String expected, BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        do {
            FullHeap.hold(10);
            if (isHeapFreeAgain) {
                v2Runtime.skip(Duration.ofMillis(200));
            }
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("with " + room + " bytes free, timed out waiting for " + expected);
            }
        } while (!condition.getAsBoolean());
    }
}
