package dev.pinwheel.etcd.internal.v2.nodes;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value and the index that a request expects its node to have. */
public record Comparison(Optional<String> prevValue, OptionalLong prevIndex) {
    public static final Comparison NONE = new Comparison(Optional.empty(), OptionalLong.empty());

    /**
     * Returns the indexes in the detail of a failed comparison, or an empty string. etcd lists the pairs that differ,
     * as in "[prevValue != value] [prevIndex != modifiedIndex]". Values can be numbers too, so only the request shows
     * which pair is which.
     */
    String indexesIn(String detail) {
        if (prevIndex.isEmpty()) {
            return "";
        }
        String expected = Long.toString(prevIndex.getAsLong());
        Matcher last =
                Pattern.compile("(?:^|] )(\\[" + expected + " != \\d+])\\z").matcher(detail);
        if (!last.find()) {
            return "";
        }
        boolean mayBeValues = last.start() == 0 && prevValue.equals(Optional.of(expected));
        return mayBeValues ? "" : last.group(1);
    }
}
