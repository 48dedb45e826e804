package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.tests.simulation.Journal.Sight;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.watch.Mirror;
import java.util.List;
import java.util.stream.IntStream;

/** Reads a range that is so long that the client bounds the ranges of its pages (K5.3). */
final class ScanUsages {
    private static final String LONG = Keys.BULK + "long/";

    /** After a first page of 250 such values, a page has 104. The rest is more than four pages. */
    private static final String PADDING = " ".repeat(10_000);

    private static final int FIRST_PAGE = 250;
    private static final int IN_DIRECTORY = 260; // So the second page of a bounded range is short.
    private static final int KEYS = 800;
    static final int MAX_PAGES = 16;

    private ScanUsages() {}

    static List<Usage> all() {
        return List.of(
                Usage.load("longScan", actor -> KeyUsages.scan(actor, write(actor), MAX_PAGES)),
                Usage.load("longMirror", actor -> mirror(actor, write(actor))));
    }

    /** Either all values are large, or only those of the first page. */
    private static KeyRange write(Actor actor) {
        int large = actor.random.nextBoolean() ? KEYS : FIRST_PAGE;
        String prefix = actor.view.key(LONG);
        List<Put> puts = IntStream.range(0, KEYS)
                .mapToObj(i -> Put.of(
                        prefix + i / IN_DIRECTORY + "/items/" + (1000 + i),
                        actor.run.newValue() + (i < large ? PADDING : "")))
                .toList();
        KeyUsages.putAll(actor, puts, MAX_PAGES);
        return KeyRange.prefix(prefix);
    }

    private static void mirror(Actor actor, KeyRange range) {
        Call opening = actor.begin("mirror", MAX_PAGES);
        try (Mirror mirror = actor.make(opening, () -> actor.kv().mirror(range))) {
            WatchUsages.newCopy(actor, opening, (past, revision) -> past.at(revision, range))
                    .add(new Sight(
                            mirror.entries(),
                            opening.start.revision(),
                            actor.run.now().revision()));
        }
    }
}
