package dev.pinwheel.etcd.tests.simulation.workload;

import dev.pinwheel.etcd.tests.simulation.history.Call;
import dev.pinwheel.etcd.tests.simulation.history.Journal.ObservedValue;
import dev.pinwheel.etcd.tests.simulation.history.Keys;
import dev.pinwheel.etcd.tests.simulation.history.Observations;
import dev.pinwheel.etcd.tests.simulation.run.Actor;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.List;
import java.util.stream.IntStream;

/** Reads a range large enough that the client narrows the key range of each page request (K5.3). */
final class ScanWorkloads {
    private static final String LONG = Keys.BULK + "long/";

    /**
     * With values of this size, each page after the first holds 104 entries, so the remaining keys take more than four
     * pages.
     */
    private static final String PADDING = " ".repeat(10_000);

    private static final int FIRST_PAGE = 250;
    // This directory size leaves the second page only partly full when the client narrows its key range.
    private static final int IN_DIRECTORY = 260;
    private static final int KEYS = 800;

    private ScanWorkloads() {}

    static List<Workload> all() {
        return List.of(
                Workload.load("longScan", actor -> KeyWorkloads.scan(actor, write(actor), Observations.MAX_PAGES)),
                Workload.load("longMirror", actor -> mirror(actor, write(actor))));
    }

    /** Writes the keys and returns their range. Randomly pads either all values or only those on the first page. */
    private static KeyRange write(Actor actor) {
        int large = actor.random.nextBoolean() ? KEYS : FIRST_PAGE;
        String prefix = actor.view.key(LONG);
        List<Put> puts = IntStream.range(0, KEYS)
                .mapToObj(i -> Put.of(
                        prefix + i / IN_DIRECTORY + "/items/" + (1000 + i),
                        actor.run.newValue() + (i < large ? PADDING : "")))
                .toList();
        KeyWorkloads.putAll(actor, puts, Observations.MAX_PAGES);
        return KeyRange.prefix(prefix);
    }

    private static void mirror(Actor actor, KeyRange range) {
        Call opening = actor.begin("mirror", Observations.MAX_PAGES);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            WatchWorkloads.newObservedValues(
                            actor, opening, (storeHistory, revision) -> storeHistory.at(revision, range))
                    .add(new ObservedValue(
                            mirror.entries(),
                            opening.start.revision(),
                            actor.run.now().revision()));
        }
    }
}
