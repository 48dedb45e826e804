package dev.pinwheel.etcd.benchmarks.driver;

import static dev.pinwheel.etcd.benchmarks.driver.JetcdDriver.bytes;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Benchmarks jetcd operations. This is the jetcd counterpart of {@link KvLoad}. */
final class JetcdLoad implements WatchLoad.Client {
    private static final int KEYS = CallLoop.KEYS;
    private static final ByteSequence PREFIX = bytes("/bench/");
    private static final GetOption ALL = GetOption.builder().isPrefix(true).build();
    private static final WatchOption NOTIFYING =
            WatchOption.builder().withCreateNotify(true).build();

    private final Client client;
    private final KV kv;
    private final ByteSequence storedValue;
    private final List<String> operations;
    private final List<Integer> concurrencies;
    private final Mode mode;
    private final Duration time;
    private final Duration warmUp;
    private final boolean takesTurns;
    private final List<ByteSequence> keys = IntStream.range(0, KEYS)
            .mapToObj(number -> bytes(String.format("/bench/k%04d", number)))
            .toList();

    JetcdLoad(Client client, Options options) {
        this.client = client;
        this.kv = client.getKVClient();
        this.storedValue = bytes(options.v3Value());
        this.operations = options.list("--bench", "", Function.identity());
        this.concurrencies = options.list("--concurrency", "8", Integer::valueOf);
        this.mode = Mode.of(options);
        this.time = options.seconds("--seconds", "5");
        this.warmUp = options.seconds("--warmup", "5");
        this.takesTurns = options.has("--turns");
    }

    void run(long firstMicros, PrintStream out) throws Exception {
        WatchLoad watches = new WatchLoad(this);
        if (kv.get(keys.get(KEYS - 1)).get().getCount() == 0) {
            for (ByteSequence key : keys) {
                kv.put(key, storedValue).get();
            }
        }
        for (String operation : operations) {
            for (int concurrency : concurrencies) {
                int rate = takesTurns ? CallLoop.awaitTurn(System.in) : 0;
                if (rate < 0) {
                    return;
                }
                switch (operation) {
                    case "first" -> out.println("bench first 1 " + firstMicros);
                    case "watch" -> watches.delivery(concurrency, time, warmUp, out);
                    case "snapshot" -> SnapshotLoad.run(this::snapshot, out);
                    case "memory" -> watches.memory(concurrency, out);
                    default -> measure(operation, concurrency, rate, out);
                }
            }
        }
    }

    @Override
    public void watch(String key, Runnable whenEvent) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        client.getWatchClient().watch(bytes(key), NOTIFYING, response -> {
            created.complete(null);
            response.getEvents().forEach(event -> whenEvent.run());
        });
        created.join();
    }

    @Override
    public void put(String key, String value) {
        kv.put(bytes(key), bytes(value)).join();
    }

    @Override
    public void putLeased(String key, String value, Duration ttl) {
        long lease = client.getLeaseClient().grant(ttl.toSeconds()).join().getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        PutOption leased = PutOption.builder().withLeaseId(lease).build();
        kv.put(bytes(key), bytes(value), leased).join();
    }

    private void snapshot(Path file) throws IOException {
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            client.getMaintenanceClient().snapshot(out).join();
            out.getFD().sync();
        }
    }

    private void measure(String operation, int concurrency, int rate, PrintStream out) throws InterruptedException {
        CallLoop.Call call = new CallLoop.Call() {
            @Override
            public void make(int caller, int number) throws IOException {
                ByteSequence key = keys.get(number % KEYS);
                switch (operation) {
                    case "get" -> expect(1, kv.get(key).join().getKvs().size());
                    case "put" -> kv.put(key, storedValue).join();
                    case "range" ->
                        expect(KEYS, kv.get(PREFIX, ALL).join().getKvs().size());
                    default -> throw new IllegalArgumentException(operation + " is no operation; see drivers.md");
                }
            }

            @Override
            public CompletableFuture<?> start(int number) {
                ByteSequence key = keys.get(number % KEYS);
                return switch (operation) {
                    case "get" -> kv.get(key);
                    case "put" -> kv.put(key, storedValue);
                    default -> throw new IllegalArgumentException("--mode async measures only get and put");
                };
            }
        };
        CallLoop loop = new CallLoop(mode, call, time, warmUp);
        loop.run(concurrency, rate);
        loop.print(operation, concurrency, out);
    }

    private static void expect(int entries, int found) throws IOException {
        if (found != entries) {
            throw new IOException("found " + found + " entries, not " + entries);
        }
    }
}
