package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.v2.keys.Node;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tracks the TTLs of v2 directories, which apply to all keys under them. Not thread-safe. */
final class Ttls {
    private final NavigableMap<String, Duration> directories = new TreeMap<>();

    void learn(Node node) {
        if (node.dir()) {
            own(node).ifPresent(ttl -> directories.put(node.key(), ttl));
        }
    }

    /** Forgets a directory and those below it. */
    void forget(String directory) {
        directories.remove(directory);
        directories.subMap(directory + "/", directory + "0").clear(); // "0" follows "/".
    }

    Set<String> directories() {
        return directories.keySet();
    }

    /** Returns the shortest time to live of the node and the directories above it. */
    Optional<Duration> of(Node node) {
        Stream<Duration> inherited = Scope.parents(node.key()).stream()
                .filter(directories::containsKey)
                .map(directories::get);
        return Stream.concat(own(node).stream(), inherited).min(Duration::compareTo);
    }

    private static Optional<Duration> own(Node node) {
        return node.expiration().map(_ -> node.ttl().orElse(Duration.ZERO));
    }
}
