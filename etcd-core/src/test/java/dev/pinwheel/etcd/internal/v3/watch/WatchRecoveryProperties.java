package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.watch.ModelCluster.Seen;
import dev.pinwheel.etcd.internal.v3.watch.ModelCluster.StepKind;
import dev.pinwheel.etcd.internal.v3.watch.ModelStream.Release;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;
import net.jqwik.api.statistics.Statistics;

/** Runs a v3 watch against a model of etcd, with random sequences of writes and faults. */
class WatchRecoveryProperties {

    /** One step of a script. The number selects details, such as which keys to write. */
    record ScriptStep(StepKind kind, int number) {}

    @Property(tries = 3_000) // V1, V4
    void everyChange_isDeliveredOnceInOrder_orInAGap(
            @ForAll("options") WatchOptions options, @ForAll Release release, @ForAll("steps") List<ScriptStep> steps) {
        ModelCluster cluster = new ModelCluster(options, release);
        steps.forEach(step -> cluster.play(step.kind(), step.number()));
        cluster.settle();
        for (Seen what : Seen.values()) {
            Statistics.label(what.name()).collect(cluster.seen().contains(what));
            Statistics.label(what.name())
                    .coverage(coverage -> coverage.check(true).count(count -> count >= 20));
        }
    }

    @Provide
    Arbitrary<WatchOptions> options() {
        return Arbitraries.of(
                WatchOptions.fromNow(),
                WatchOptions.fromNow().snapshotAfterGap(),
                WatchOptions.fromSnapshot(),
                WatchOptions.after(1),
                WatchOptions.after(1).snapshotAfterGap());
    }

    @Provide
    Arbitrary<List<ScriptStep>> steps() {
        Arbitrary<StepKind> kinds = Arbitraries.frequency(
                Tuple.of(30, StepKind.WRITE),
                Tuple.of(35, StepKind.APPLY),
                Tuple.of(150, StepKind.STEP),
                Tuple.of(6, StepKind.LOSE_STREAM),
                Tuple.of(10, StepKind.FALL_BEHIND),
                Tuple.of(3, StepKind.OVERFLOW),
                Tuple.of(2, StepKind.NOTIFY),
                Tuple.of(25, StepKind.PROGRESS),
                Tuple.of(4, StepKind.REPEAT),
                Tuple.of(5, StepKind.COMPACT),
                Tuple.of(2, StepKind.OLD_READ),
                Tuple.of(1, StepKind.RESTORE),
                Tuple.of(1, StepKind.OTHER_CLUSTER),
                Tuple.of(2, StepKind.RESUME));
        return Combinators.combine(
                        kinds, Arbitraries.integers().between(0, 314).withDistribution(RandomDistribution.uniform()))
                .as(ScriptStep::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(250)
                .withSizeDistribution(RandomDistribution.uniform());
    }
}
