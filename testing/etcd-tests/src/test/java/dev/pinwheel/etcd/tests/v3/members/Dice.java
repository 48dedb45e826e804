package dev.pinwheel.etcd.tests.v3.members;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The random choices of one seed. */
final class Dice {
    /** Most seeds leave some features out, so that frequent rejections do not hide a rare combination. */
    enum Feature {
        REVISIONS,
        COMPACTION,
        OPEN_RANGES,
        KEPT_PARTS,
        LEASES,
        NESTING,
        USERS,
        VIEWS
    }

    private final SplittableRandom random;
    private final Set<Feature> features = EnumSet.allOf(Feature.class);

    Dice(long seed) {
        random = new SplittableRandom(seed);
        features.removeIf(_ -> oneIn(4));
    }

    Set<Feature> features() {
        return features;
    }

    /** Returns true with the given odds, unless this seed leaves the feature out. */
    boolean uses(Feature feature, int oneIn) {
        return oneIn(oneIn) && features.contains(feature);
    }

    boolean oneIn(int count) {
        return below(count) == 0;
    }

    int below(int limit) {
        return random.nextInt(limit);
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[below(choices.length)];
    }

    void runOneOf(Runnable... choices) {
        oneOf(choices).run();
    }

    <T> List<T> upTo(int count, Supplier<T> next) {
        return Stream.generate(next).limit(below(count + 1)).toList();
    }
}
