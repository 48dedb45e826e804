package dev.pinwheel.etcd.tck.certification;

import java.util.OptionalInt;

/** Reads how many samples each random test runs. */
public final class Tries {
    static final String PROPERTY = "etcd.tck.tries";

    private Tries() {}

    /** Returns the number in the system property; empty if the property is not set. */
    public static OptionalInt configured() {
        String value = System.getProperty(PROPERTY);
        return value == null ? OptionalInt.empty() : OptionalInt.of(parse(value));
    }

    static int parse(String value) {
        if (!value.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(
                    PROPERTY + " is \"" + value + "\"; give the number of samples, such as 300");
        }
        return Integer.parseInt(value);
    }
}
