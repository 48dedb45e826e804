package dev.pinwheel.etcd.testing;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Lets the default run play a fifth of a large table, always the same rows. Any run that does not exclude the tag
 * {@code slow} plays the whole table. A test that uses this class needs {@link #TAG}, so that CI repeats it in full.
 */
public final class Sampled {
    /** The tag of these tests. As a tag of jqwik, it is all that a property needs: see {@link SampledTries}. */
    public static final String TAG = "sampled";

    /** Whether this run plays only samples. */
    public static final boolean IS_SAMPLE =
            List.of(System.getProperty("excludedGroups", "").split(",", -1)).contains("slow");

    private static final int STEP = IS_SAMPLE ? 5 : 1;

    private Sampled() {}

    /** Returns the rows that this run plays. The first row is always among them. */
    public static <T> List<T> rows(List<T> all) {
        return IntStream.range(0, count(all.size()))
                .mapToObj(index -> all.get(index * STEP))
                .toList();
    }

    /** Returns how many of these rounds this run plays. */
    public static int count(int all) {
        return (all + STEP - 1) / STEP;
    }
}
