package dev.pinwheel.etcd.internal.v2.watch;

import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.APPLY;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.CLEAN_END;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.CLIENT;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.NO_HEAD;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.READ_FAILS;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.RESET;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.RESTART;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.RESTORE;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.SNAPSHOT;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.STRANGER;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.TIME_UP;
import static dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind.WRITE;

import dev.pinwheel.etcd.internal.v2.watch.WatchRun.Kind;
import dev.pinwheel.etcd.internal.v2.watch.WatchRun.ScriptStep;
import dev.pinwheel.etcd.internal.v2.watch.WatchRun.Seen;
import dev.pinwheel.etcd.v2.keys.OnGap;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import net.jqwik.api.statistics.Statistics;

/**
 * Runs a v2 watch against a model cluster with random writes and faults, and checks the delivered events against the
 * cluster's log (W1).
 */
@Tag("slow")
class PollingStateProperties {

    /** A test case: the cluster's settings, the watch's options, and the steps to run before and after it starts. */
    record Script(
            int members,
            int history,
            String key,
            WatchOptions options,
            int start,
            List<ScriptStep> before,
            List<ScriptStep> steps) {

        /** Applies the initial writes and starts the watch. A negative {@code start} means "watch from now". */
        WatchRun begin() {
            ModelCluster cluster = new ModelCluster(members, history);
            before.forEach(step -> WatchRun.write(cluster.store(), step));
            long index = Math.min(start, cluster.store().index());
            return new WatchRun(cluster, key, start < 0 ? options : options.withAfter(index));
        }
    }

    @Property(tries = 10_000) // W1
    void everyChange_isDeliveredOnceInOrder_orInAGap(@ForAll("scripts") Script script) {
        WatchRun run = script.begin();

        run.play(script.steps());
        run.settle();

        for (Seen what : Seen.values()) {
            Statistics.label(what.name()).collect(run.seen().contains(what));
            Statistics.label(what.name())
                    .coverage(coverage -> coverage.check(true).count(count -> count >= 50));
        }
    }

    @Provide
    Arbitrary<Script> scripts() {
        Arbitrary<String> keys = Arbitraries.of("/a", "/a/x", "/a/d", "/a/d/k", "/a/_h", "/ab", "/");
        return Combinators.combine(
                        Arbitraries.integers().between(1, 3),
                        Arbitraries.integers().between(3, 20),
                        keys,
                        options(),
                        Arbitraries.integers().between(-5, 10),
                        steps(Arbitraries.just(WRITE)).list().ofMaxSize(15),
                        steps(kinds()).list().ofMinSize(1).ofMaxSize(120))
                .as(Script::new);
    }

    private static Arbitrary<WatchOptions> options() {
        return Combinators.combine(Arbitraries.of(true, false), Arbitraries.of(OnGap.values()))
                .as((isRecursive, onGap) ->
                        (isRecursive ? WatchOptions.recursive() : WatchOptions.none()).withOnGap(onGap));
    }

    private static Arbitrary<Kind> kinds() {
        return Arbitraries.frequency(
                Tuple.of(30, WRITE),
                Tuple.of(20, APPLY),
                Tuple.of(40, CLIENT),
                Tuple.of(6, SNAPSHOT),
                Tuple.of(3, RESET),
                Tuple.of(3, TIME_UP),
                Tuple.of(2, CLEAN_END),
                Tuple.of(2, NO_HEAD),
                Tuple.of(1, READ_FAILS),
                Tuple.of(1, STRANGER),
                Tuple.of(1, RESTART),
                Tuple.of(1, RESTORE));
    }

    private static Arbitrary<ScriptStep> steps(Arbitrary<Kind> kinds) {
        return Combinators.combine(
                        kinds,
                        Arbitraries.integers().between(0, 100),
                        Arbitraries.integers().between(0, 100))
                .as(ScriptStep::new);
    }
}
