package dev.pinwheel.etcd.embedded.wire.grpc;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the header {@code grpc-timeout}, such as {@code 500m}. */
final class Timeout {
    static final String HEADER = "grpc-timeout";
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,8})([HMSmun])");

    // Cap timeouts to avoid overflow: the server's timers use nanoseconds, and a long holds only 292 years of them.
    private static final Duration MAX_TIMEOUT = Duration.ofDays(36_500);

    private Timeout() {}

    /**
     * Parses a timeout, capping it at 100 years.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Duration parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("malformed grpc-timeout: \"" + text + '"');
        }
        ChronoUnit unit = switch (parts.group(2)) {
            case "H" -> ChronoUnit.HOURS;
            case "M" -> ChronoUnit.MINUTES;
            case "S" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MILLIS;
            case "u" -> ChronoUnit.MICROS;
            default -> ChronoUnit.NANOS;
        };
        Duration time = Duration.of(Long.parseLong(parts.group(1)), unit);
        return time.compareTo(MAX_TIMEOUT) < 0 ? time : MAX_TIMEOUT;
    }
}
