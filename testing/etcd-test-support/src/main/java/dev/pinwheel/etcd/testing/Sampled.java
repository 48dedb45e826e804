package dev.pinwheel.etcd.testing;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Speeds up the default build by running only every fifth case of a large parameterized test. Builds that include the
 * {@code slow} tag run every case. Tag tests that use this class with {@link #TAG}, so that CI reruns them in full.
 */
public final class Sampled {
    /** The tag for sampled tests. {@link SampledTries} automatically samples jqwik classes that have this tag. */
    public static final String TAG = "sampled";

    /** Whether this build runs only a sample of the cases. */
    public static final boolean IS_SAMPLE =
            List.of(System.getProperty("excludedGroups", "").split(",", -1)).contains("slow");

    private static final int STEP = IS_SAMPLE ? 5 : 1;

    private Sampled() {}

    /** Returns the rows to test in this build, which always include the first row. */
    public static <T> List<T> rows(List<T> all) {
        return IntStream.range(0, count(all.size()))
                .mapToObj(index -> all.get(index * STEP))
                .toList();
    }

    /** Returns how many iterations to run in this build, given the number for a full run. */
    public static int count(int all) {
        return Math.ceilDiv(all, STEP);
    }
}
