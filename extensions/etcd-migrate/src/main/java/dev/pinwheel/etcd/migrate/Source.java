package dev.pinwheel.etcd.migrate;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.migrate.internal.Text;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads the v2 side. Nodes are read with quorum reads, because a lagging member would return stale values. */
record Source(EtcdV2Client client, Scope scope, Retry retry) {

    /**
     * The nodes in a scope. Each root is read atomically, at its own index.
     *
     * @param nodes keys and directories, by path
     * @param indexes the index of each root
     * @param lastIndex the index of the last read, which may have been a read of a parent directory's TTL
     */
    record Snapshot(NavigableMap<String, Node> nodes, Map<String, Long> indexes, Ttls ttls, long lastIndex) {

        List<Node> keys() {
            return nodes.values().stream().filter(node -> !node.dir()).toList();
        }

        long firstIndex() {
            return indexes.values().stream().min(Long::compare).orElseThrow();
        }
    }

    /** Returns false if etcd may have replaced bytes: it sends U+FFFD for those that are not UTF-8. */
    static boolean isReadable(Node node) {
        return node.key().indexOf('\uFFFD') < 0 && node.value().indexOf('\uFFFD') < 0;
    }

    /** Returns the id of the cluster and its current index. */
    WatchPosition position() {
        // Use a raw request, because the exception for a missing key does not include the cluster ID.
        String path = Text.urlPath(missingKey());
        String cluster = retry.get(() -> client.call(RawRequest.get("/v2/keys" + path)))
                .headers()
                .first("X-Etcd-Cluster-Id")
                .orElse("");
        return position(cluster, index());
    }

    static WatchPosition position(String cluster, long index) {
        return new WatchPosition(WatchPosition.ApiVersion.V2, cluster, index);
    }

    long index() {
        return read(missingKey(), GetOptions.quorum()).index();
    }

    /** Returns a path that is cheap to read, and that the user may read. */
    private String missingKey() {
        return Scope.below(scope.from()) + "_pinwheel-probe";
    }

    void requireDirectory() {
        if (read(scope.from(), GetOptions.quorum()).node().filter(Node::dir).isEmpty()) {
            throw new MigrationException(
                    "directory " + scope.from() + " not found in v2. Check --from and --endpoints");
        }
    }

    /**
     * Reads all nodes, and checks that the cluster ID matches {@code state} and that the index has not gone backwards.
     */
    Snapshot snapshot(State state) {
        NavigableMap<String, Node> nodes = new TreeMap<>();
        Map<String, Long> indexes = new TreeMap<>();
        Ttls ttls = new Ttls();
        long lastIndex = 0;
        Deque<Node> open = new ArrayDeque<>();
        Set<String> parentsRead = new HashSet<>();
        for (String root : scope.roots()) {
            Read read = read(root, GetOptions.recursive().withQuorum());
            state.requireSource(
                    position(read.cluster().orElseGet(() -> position().clusterId()), read.index()));
            indexes.put(root, read.index());
            lastIndex = Math.max(lastIndex, read.index());
            read.node().filter(node -> node.dir() || !root.equals(scope.from())).ifPresent(open::add);
            while (!open.isEmpty()) {
                Node node = open.remove();
                nodes.put(node.key(), node);
                ttls.learn(node);
                open.addAll(node.nodes());
            }
            for (String parent : Scope.parents(root)) {
                if (!nodes.containsKey(parent) && parentsRead.add(parent)) {
                    Optional<Read> above = readIfPermitted(parent);
                    above.flatMap(Read::node).ifPresent(ttls::learn);
                    lastIndex = Math.max(lastIndex, above.map(Read::index).orElse(0L));
                }
            }
        }
        return new Snapshot(nodes, indexes, ttls, lastIndex);
    }

    Watcher watch(String root, WatchPosition after) {
        return retry.get(
                () -> client.keys().watcher(root, WatchOptions.from(after).withRecursive()));
    }

    private Optional<Read> readIfPermitted(String path) {
        try {
            return Optional.of(read(path, GetOptions.quorum()));
        } catch (KeysException refused) {
            if (refused.code() != ErrorCode.UNAUTHORIZED) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    private record Read(Optional<Node> node, long index, Optional<String> cluster) {}

    private Read read(String path, GetOptions options) {
        return retry.get(() -> {
            try {
                KeysResponse response = client.keys().get(path, options);
                return new Read(response.nodeIfSent(), response.index(), Optional.of(response.clusterId()));
            } catch (KeysException refused) {
                if (!refused.isKeyNotFound() && refused.code() != ErrorCode.NOT_A_DIRECTORY) {
                    throw refused;
                }
                return new Read(Optional.empty(), refused.index(), Optional.empty());
            }
        });
    }
}
