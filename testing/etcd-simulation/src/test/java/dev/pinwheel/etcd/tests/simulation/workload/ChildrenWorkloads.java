package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.ObservedValue;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.Put;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the children of a prefix. The checker requires each listing to match the store at a single revision. */
final class ChildrenWorkloads {

    private static final String TREE = Keys.BULK + "tree/";

    private ChildrenWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.other("children", ChildrenWorkloads::few),
                Workload.load("childrenOfTree", ChildrenWorkloads::tree));
    }

    private static void few(Actor actor) {
        List<String> prefixes = List.of("", actor.view.key(""), actor.view.key(Keys.DATA));
        list(actor, prefixes.get(actor.random.nextInt(prefixes.size())));
    }

    /** The first subtree fills the first response, so that the listing takes several requests. */
    private static void tree(Actor actor) {
        String tree = actor.view.key(TREE);
        List<Put> puts = Stream.concat(
                        IntStream.range(0, 101).mapToObj(i -> "a/" + i), Stream.of("a", "a-b", "b/x", "c", "d/y/z"))
                .map(name -> Put.of(tree + name, actor.run.newValue()))
                .toList();
        KeyWorkloads.putAll(actor, puts, 1);
        list(actor, tree);
    }

    private static void list(Actor actor, String prefix) {
        Call call = actor.begin("children", 10);
        List<String> names = actor.make(call, () -> actor.kv().children(prefix));
        WatchWorkloads.newObservedValues(
                        actor,
                        call,
                        (storeHistory, revision) -> storeHistory.at(revision).keySet().stream()
                                .filter(key -> key.startsWith(prefix) && !key.equals(prefix))
                                .map(key -> key.substring(prefix.length()).split("/", -1)[0])
                                .distinct()
                                .sorted()
                                .toList())
                .add(new ObservedValue(names, call.start.revision(), call.end.revision()));
    }
}
