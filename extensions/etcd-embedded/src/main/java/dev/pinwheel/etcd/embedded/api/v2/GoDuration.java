package dev.pinwheel.etcd.embedded.api.v2;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations like Go, such as {@code 1h2m3.5s}. */
final class GoDuration {
    private static final int NANO_DIGITS = 9;

    private GoDuration() {}

    /** Formats a duration of 0 or more. Uses no unit smaller than a second. */
    static String of(Duration duration) {
        BigDecimal seconds = BigDecimal.valueOf(duration.toSecondsPart())
                .add(BigDecimal.valueOf(duration.toNanosPart(), NANO_DIGITS));
        String last =
                seconds.signum() == 0 ? "0s" : seconds.stripTrailingZeros().toPlainString() + "s";
        if (duration.toHours() > 0) {
            return duration.toHours() + "h" + duration.toMinutesPart() + "m" + last;
        }
        return duration.toMinutesPart() > 0 ? duration.toMinutesPart() + "m" + last : last;
    }
}
