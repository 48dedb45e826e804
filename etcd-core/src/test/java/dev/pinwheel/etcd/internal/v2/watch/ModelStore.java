package dev.pinwheel.etcd.internal.v2.watch;

import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A model of the v2 store, based on the protocol reference. It holds the committed log and the resulting key tree. */
final class ModelStore {
    private final List<Entry> log;
    private final TreeMap<String, Node> tree = new TreeMap<>();

    /**
     * One log entry.
     *
     * @param event the watch event, or empty for a TTL refresh or an internal change
     * @param keysBefore the keys that existed before this entry
     */
    record Entry(long index, Optional<PollEnd.Event> event, List<String> keysBefore) {}

    ModelStore() {
        this(List.of());
    }

    /** Creates a store by replaying the given log entries. */
    ModelStore(List<Entry> log) {
        this.log = new ArrayList<>();
        log.forEach(this::replay);
    }

    ModelStore restoredTo(long index) {
        return new ModelStore(log.subList(0, (int) index));
    }

    long index() {
        return log.size();
    }

    Entry at(long index) {
        return log.get((int) index - 1);
    }

    Optional<Node> get(String key) {
        return Optional.ofNullable(tree.get(key));
    }

    /** Returns the nodes that a recursive read of the key would show. */
    Map<String, Node> listing(String key) {
        Map<String, Node> shown = new TreeMap<>();
        tree.forEach((path, node) -> {
            if (path.equals(key) || isShownBelow(path, key)) {
                shown.put(path, node);
            }
        });
        return shown;
    }

    void internal() {
        add(Optional.empty());
    }

    void set(String key, String value) {
        if (makeParents(key) && !isDir(key)) {
            change(Action.SET, key, node(key, value, false, index() + 1, index() + 1));
        }
    }

    void create(String key, String value) {
        if (!tree.containsKey(key) && makeParents(key)) {
            change(Action.CREATE, key, node(key, value, false, index() + 1, index() + 1));
        }
    }

    void makeDir(String key) {
        if (makeParents(key) && !isDir(key)) {
            change(Action.SET, key, node(key, "", true, index() + 1, index() + 1));
        }
    }

    void swap(String key, String value) {
        get(key).filter(node -> !node.dir())
                .ifPresent(node -> change(
                        Action.COMPARE_AND_SWAP, key, node(key, value, false, node.createdIndex(), index() + 1)));
    }

    /** Updates a directory's TTL. The event gets a new index, but the stored directory keeps its old one. */
    void updateDir(String key) {
        get(key).filter(Node::dir).ifPresent(old -> {
            Node sent = node(key, "", true, old.createdIndex(), index() + 1);
            add(Optional.of(new PollEnd.Event(Action.UPDATE, sent, Optional.of(old))));
        });
    }

    void refresh(String key) {
        get(key).filter(node -> !node.dir()).ifPresent(node -> {
            tree.put(key, node(key, node.value(), false, node.createdIndex(), index() + 1));
            add(Optional.empty());
        });
    }

    void remove(Action action, String key) {
        get(key).filter(node -> !node.dir() || action != Action.COMPARE_AND_DELETE)
                .ifPresent(old -> {
                    Node sent = node(key, "", old.dir(), old.createdIndex(), index() + 1);
                    List<String> before = List.copyOf(tree.keySet());
                    tree.keySet().removeIf(path -> path.equals(key) || path.startsWith(key + "/"));
                    add(new Entry(index() + 1, Optional.of(new PollEnd.Event(action, sent, Optional.of(old))), before));
                });
    }

    /** Returns whether a watch with this scope must deliver the change at the given index. */
    boolean isVisible(long index, Scope scope) {
        return isInHistoryFor(index, scope)
                && at(index).event().filter(e -> isShown(e, scope)).isPresent();
    }

    /**
     * Returns whether etcd's history search would return the change at this index. The search also matches hidden
     * nodes. It compares plain prefixes too, so deleting directory /a matches a watch on /ab.
     */
    boolean isInHistoryFor(long index, Scope scope) {
        return at(index)
                .event()
                .filter(event -> {
                    String key = event.node().key();
                    return key.equals(scope.key())
                            || (scope.isRecursive() && key.startsWith(dir(scope.key())))
                            || (removesDir(event) && scope.key().startsWith(key));
                })
                .isPresent();
    }

    /**
     * Returns whether a change wakes an open poll. Changes to hidden nodes do not. Deleting a parent directory does so
     * only if the watched key existed.
     */
    boolean wakes(long index, Scope scope) {
        return isVisible(index, scope)
                && at(index)
                        .event()
                        .filter(event -> event.node().key().equals(scope.key())
                                || event.node().key().startsWith(dir(scope.key()))
                                || at(index).keysBefore().contains(scope.key()))
                        .isPresent();
    }

    private static boolean isShown(PollEnd.Event event, Scope scope) {
        String key = event.node().key();
        return key.equals(scope.key())
                || isShownBelow(key, scope.key())
                || scope.key().startsWith(key + "/");
    }

    private static boolean isShownBelow(String key, String dir) {
        if (!key.startsWith(dir(dir))) {
            return false;
        }
        for (String segment : key.substring(dir(dir).length()).split("/", -1)) {
            if (segment.startsWith("_")) {
                return false;
            }
        }
        return true;
    }

    private static String dir(String key) {
        return key.equals("/") ? key : key + "/";
    }

    private static boolean removesDir(PollEnd.Event event) {
        return (event.action() == Action.DELETE || event.action() == Action.EXPIRE)
                && event.node().dir();
    }

    private boolean isDir(String key) {
        return get(key).filter(Node::dir).isPresent();
    }

    private boolean makeParents(String key) {
        List<String> missing = new ArrayList<>();
        for (int end = key.indexOf('/', 1); end > 0; end = key.indexOf('/', end + 1)) {
            String parent = key.substring(0, end);
            if (!tree.containsKey(parent)) {
                missing.add(parent);
            } else if (!isDir(parent)) {
                return false;
            }
        }
        if (isDir(key)) {
            return false;
        }
        missing.forEach(parent -> tree.put(parent, node(parent, "", true, index() + 1, index() + 1)));
        return true;
    }

    private void change(Action action, String key, Node node) {
        List<String> before = List.copyOf(tree.keySet());
        Optional<Node> old = Optional.ofNullable(tree.put(key, node));
        add(new Entry(
                index() + 1,
                Optional.of(new PollEnd.Event(action, node, action == Action.CREATE ? Optional.empty() : old)),
                before));
    }

    private void add(Optional<PollEnd.Event> event) {
        add(new Entry(index() + 1, event, List.copyOf(tree.keySet())));
    }

    private void add(Entry entry) {
        log.add(entry);
    }

    // Rebuilds just enough of the tree for later writes. Index changes from TTL refreshes are not restored.
    private void replay(Entry entry) {
        entry.event().ifPresent(event -> {
            String key = event.node().key();
            if (Scope.isRemoval(event.action())) {
                tree.keySet().removeIf(path -> path.equals(key) || path.startsWith(key + "/"));
            } else if (event.action() != Action.UPDATE) {
                makeParents(key);
                tree.put(key, event.node());
            }
        });
        log.add(entry);
    }

    private static Node node(String key, String value, boolean dir, long created, long modified) {
        return new Node(key, value, dir, List.of(), created, modified, Optional.empty(), Optional.empty());
    }
}
