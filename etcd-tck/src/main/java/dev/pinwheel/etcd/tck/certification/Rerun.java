package dev.pinwheel.etcd.tck.certification;

import dev.pinwheel.etcd.tck.matrix.Cell;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;

/** Says how to run one test again. */
public final class Rerun {
    private static final String SEED = "etcd.tck.seed";

    private Rerun() {}

    /** Returns the seed of the random tests; empty if the system property is not set. */
    public static Optional<String> configuredSeed() {
        return Optional.ofNullable(System.getProperty(SEED)).map(Rerun::parseSeed);
    }

    static String parseSeed(String value) {
        try {
            return Long.toString(Long.parseLong(value));
        } catch (NumberFormatException invalid) {
            throw new IllegalArgumentException(
                    SEED + " is \"" + value + "\"; give the whole number that a failed test has printed, such as -42",
                    invalid);
        }
    }

    /**
     * Returns a command with a wildcard for the class, because Surefire matches the suite's classes, not the subclass.
     */
    public static String command(Method test) {
        return "mvn test -Dtest='*#" + test.getName() + "'";
    }

    /** Returns a command for one invocation of a test. In the state matrix, it selects only that cell. */
    static String command(Method test, List<Object> arguments) {
        return arguments.get(0) instanceof Cell cell
                ? command(test) + " -D" + Cell.PROPERTY + "=" + cell.id()
                : command(test);
    }

    /** Returns a command that replays a random test. The samples depend on both the seed and the number of tries. */
    public static String command(Method test, String seed, int tries) {
        return command(test) + " -D" + SEED + "=" + seed + " -D" + Tries.PROPERTY + "=" + tries;
    }
}
