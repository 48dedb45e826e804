package dev.pinwheel.etcd.internal.v3.watch;

import dev.pinwheel.etcd.internal.v3.watch.ModelCluster.Act;
import dev.pinwheel.etcd.internal.v3.watch.ModelCluster.Seen;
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

/** A watch and a cluster to which anything can happen in any order, against a model of etcd. */
class WatchRecoveryProperties {

    /** Something that happens, with a number that decides the details. */
    record Happening(Act act, int number) {}

    @Property(tries = 3_000) // V1, V4
    void everyChange_isDeliveredOnceInOrder_orInAGap(
            @ForAll("options") WatchOptions options,
            @ForAll Release release,
            @ForAll("happenings") List<Happening> happenings) {
        ModelCluster cluster = new ModelCluster(options, release);
        happenings.forEach(one -> cluster.play(one.act(), one.number()));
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
    Arbitrary<List<Happening>> happenings() {
        Arbitrary<Act> acts = Arbitraries.frequency(
                Tuple.of(30, Act.WRITE),
                Tuple.of(35, Act.APPLY),
                Tuple.of(150, Act.STEP),
                Tuple.of(6, Act.LOSE_STREAM),
                Tuple.of(10, Act.FALL_BEHIND),
                Tuple.of(3, Act.OVERFLOW),
                Tuple.of(2, Act.NOTIFY),
                Tuple.of(25, Act.PROGRESS),
                Tuple.of(4, Act.REPEAT),
                Tuple.of(5, Act.COMPACT),
                Tuple.of(2, Act.OLD_READ),
                Tuple.of(1, Act.RESTORE),
                Tuple.of(1, Act.OTHER_CLUSTER),
                Tuple.of(2, Act.RESUME));
        return Combinators.combine(
                        acts, Arbitraries.integers().between(0, 314).withDistribution(RandomDistribution.uniform()))
                .as(Happening::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(250)
                .withSizeDistribution(RandomDistribution.uniform());
    }
}
