package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind;
import dev.pinwheel.etcd.internal.v2.watch.WatchRun.ScriptStep;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Minimal scenarios, found by property tests, in which a simpler watch implementation would lose an event. */
class WatchCounterexamplesTest {
    private final ModelCluster cluster = new ModelCluster(2, 20);
    private final ModelStore store = cluster.store();

    @Test // W3
    void skippedEvent_isFoundAfterALaterOne() {
        WatchRun run = waiting("/a", WatchOptions.recursive());
        store.set("/a/x", "skipped by the snapshot");
        cluster.applySnapshot(0);
        store.set("/a/y", "live");
        cluster.apply(0, 1);

        run.settle();

        assertHandedOut(run, "/a/x", "/a/y");
    }

    @Test // W3
    void skippedCreationAndDeletion_areFound() {
        WatchRun run = waiting("/a", WatchOptions.none());
        store.create("/a", "skipped");
        store.remove(Action.DELETE, "/a");
        cluster.applySnapshot(0);
        store.create("/a", "live");
        cluster.apply(0, 1);

        run.settle();

        assertHandedOut(run, "/a", "/a", "/a");
    }

    @Test // W3
    void skippedEventBelowADirectory_isFound() {
        store.makeDir("/a");
        WatchRun run = waiting("/a", WatchOptions.recursive());
        store.set("/a/x", "skipped");
        cluster.applySnapshot(0);
        store.updateDir("/a");
        cluster.apply(0, 1);

        run.settle();

        assertHandedOut(run, "/a/x", "/a");
    }

    @Test // W3
    void skippedEvent_isFoundBesideAnOlderKey() {
        store.set("/a/y", "before");
        WatchRun run = waiting("/a", WatchOptions.recursive());
        store.set("/a/x", "skipped");
        cluster.applySnapshot(0);
        store.swap("/a/y", "live");
        cluster.apply(0, 1);

        run.settle();

        assertHandedOut(run, "/a/x", "/a/y");
    }

    @Test // W4
    void reset_losesNoEventFromHistory() {
        WatchRun run = waiting("/a", WatchOptions.after(0));
        store.set("/a", "sent, and lost on the way");
        cluster.applyAll();
        run.play(new ScriptStep(Kind.RESET, 0, 0));
        run.play(new ScriptStep(Kind.CLIENT, 0, 0));
        run.play(new ScriptStep(Kind.RESET, 0, 0));

        run.settle();

        assertHandedOut(run, "/a");
    }

    @Test // W7
    void removalAboveAMissingKey_wakesNoPoll() {
        store.makeDir("/a");
        WatchRun run = waiting("/a/x", WatchOptions.none());
        store.remove(Action.DELETE, "/a");
        store.set("/a/x", "wakes");
        cluster.applyAll();

        run.settle();

        assertHandedOut(run, "/a", "/a/x");
    }

    /** Brings all members up to date, and returns a watch with an open poll on the first member. */
    private WatchRun waiting(String key, WatchOptions options) {
        cluster.applyAll();
        WatchRun run = new WatchRun(cluster, key, options);
        while (!(run.watch().phase() instanceof Phase.Waiting)) {
            run.play(new ScriptStep(Kind.CLIENT, 0, 0));
        }
        return run;
    }

    /** Checks only the first events, because {@code settle()} appends changes of its own. */
    private static void assertHandedOut(WatchRun run, String... keys) {
        assertThat(run.events().stream()
                        .limit(keys.length)
                        .map(WatchEvent.Change.class::cast)
                        .map(change -> change.node().key())
                        .toList())
                .isEqualTo(List.of(keys));
    }
}
