package dev.pinwheel.etcd.embedded.state.v2;

import dev.pinwheel.etcd.embedded.state.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Runs commands such as {@code set /a} against a v2 store, advancing the clock by one second per command. */
final class StoreScript {
    private static final Instant START = Instant.parse("2026-11-22T07:00:00Z");

    private final Store store = new Store(0);
    private Instant now = START;

    /** Runs a command, and returns the events that it delivers to watchers. */
    List<Delivery> run(String line) {
        now = now.plusSeconds(1);
        return line.equals("wait")
                ? store.expire(now)
                : store.execute(operation(line), now).deliveries();
    }

    /** Runs a command without advancing the clock. */
    void sameTime(String line) {
        store.execute(operation(line), now);
    }

    void runAll(String lines) {
        Stream.of(lines.split(";", -1))
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .forEach(this::run);
    }

    /**
     * Starts a watch described by a string such as {@code /a recursive stream 3}. The number is the wait index, and
     * everything after the key is optional.
     */
    Registration watch(String line) {
        List<String> words = List.of(line.split(" ", -1));
        OptionalLong since = words.stream()
                .filter(word -> word.matches("\\d+"))
                .mapToLong(Long::parseUnsignedLong)
                .findFirst();
        return store.watch(
                new WatchRequest(new Key(words.get(0)), words.contains("recursive"), words.contains("stream"), since));
    }

    long watchers() {
        return store.counts().getOrDefault(Counter.WATCHERS, -1L);
    }

    Store store() {
        return store;
    }

    private Operation operation(String line) {
        String[] words = line.split(" ", -1);
        Key key = new Key(words[1]);
        Optional<Bytes> value = Optional.of(new Bytes("v"));
        Optional<Instant> soon = Optional.of(now.plusSeconds(1));
        return switch (words[0]) {
            case "set" -> new Set(key, NodeKind.FILE, value, Optional.empty());
            case "brief" -> new Set(key, NodeKind.FILE, value, soon);
            case "mkdir" -> new Set(key, NodeKind.DIRECTORY, value, Optional.empty());
            case "briefdir" -> new Set(key, NodeKind.DIRECTORY, value, soon);
            case "create" -> new Create(key, NodeKind.FILE, Bytes.EMPTY, Optional.empty());
            case "post" -> new CreateInOrder(key, NodeKind.FILE, Bytes.EMPTY, Optional.empty());
            case "update" -> new Update(key, value, Optional.empty());
            case "refresh" -> new Update(key, Optional.empty(), Optional.empty());
            case "swap" ->
                new CompareAndSwap(key, new Comparison(value, OptionalLong.empty()), value, Optional.empty());
            case "swaprefresh" ->
                new CompareAndSwap(
                        key, new Comparison(value, OptionalLong.empty()), Optional.empty(), Optional.empty());
            case "setrefresh" -> new Set(key, NodeKind.FILE, Optional.empty(), Optional.empty());
            case "cad" -> new CompareAndDelete(key, new Comparison(value, OptionalLong.empty()));
            case "rm" -> new Delete(key, Delete.Extent.TREE);
            case "get" -> new Get(key, true, true, true);
            default -> throw new IllegalArgumentException("no such line: " + line);
        };
    }
}
