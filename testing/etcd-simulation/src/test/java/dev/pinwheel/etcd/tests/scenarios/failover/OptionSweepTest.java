package dev.pinwheel.etcd.tests.scenarios.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tests.scenarios.failover.OptionTrial.Cell;
import dev.pinwheel.etcd.tests.scenarios.failover.OptionTrial.Fault;
import dev.pinwheel.etcd.tests.scenarios.failover.OptionTrial.Start;
import dev.pinwheel.etcd.tests.scenarios.failover.OptionTrial.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares each client option with the defaults while one of three members is faulty. If a call succeeds by default,
 * the option must not change its result or make it much slower.
 */
class OptionSweepTest {
    private static final int SAMPLE_SIZE = 60;

    /**
     * Skips views such as {@code joined()}, which are tested as options. Also skips calls that never return, and
     * administrative calls that the simulation doesn't implement.
     */
    private static final String LEFT_OUT =
            "async.*|kv\\.(joined|exactlyOnce).*|elections.lead\\(.*|reentrantLock.lock.*"
                    + "|auth\\.(?!roles.(add|list)).*|members\\.(add|promote|update|move).*|maintenance.snapshot.*";

    /** Patterns for the differences that are expected, because the option's Javadoc documents them. */
    private static final List<String> DOCUMENTED = List.of(
            // These calls wait for one member until the response timeout.
            "(NO_)?RESPONSE_TIMEOUT .*=(health|leases.renew|leases.keepAlive)\\(.*isSuccess=true.* instead of .*",
            // A compaction has no timeout, so it can't fail over without probes.
            "NO_LIVENESS_PROBES .*=maintenance.compact.*",
            // Without probes, a watch can't detect that its member is lagging.
            "NO_\\w+_PROBES .*=(kv.watch|kv.mirror|shards).*LAGGING.*",
            // tryLock's requests time out after 2 s, before a delayed probe can trigger failover.
            "\\w+_LIVENESS_PROBES .*tryLock.*name=first.*");

    static Stream<PublicOperation> operations() {
        Set<String> seen = new HashSet<>();
        return PublicOperation.withEndpoints()
                .filter(operation -> !operation.toString().matches(LEFT_OUT))
                .filter(operation -> seen.add(operation.toString().replaceAll("\\((URI)?.*", "$1")));
    }

    @ParameterizedTest
    @MethodSource("operations")
    @Tag("full")
    void option_changesOnlyWhatItsJavadocSays(PublicOperation operation) {
        assertThat(cells(operation).stream().flatMap(cell -> undocumentedDifferences(cell, options(operation))))
                .isEmpty();
    }

    @Test
    void sampledOptions_changeOnlyWhatTheirJavadocSays() {
        SplittableRandom random = new SplittableRandom(1);
        List<Cell> cells =
                operations().flatMap(operation -> cells(operation).stream()).toList();
        for (int i = 0; i < SAMPLE_SIZE; i++) {
            Cell cell = cells.get(random.nextInt(cells.size()));
            List<ClientOption> options = options(cell.operation());

            assertThat(undocumentedDifferences(cell, List.of(options.get(i % options.size()))))
                    .isEmpty();
        }
    }

    private static Stream<String> undocumentedDifferences(Cell cell, List<ClientOption> options) {
        List<Step> expected = OptionTrial.run(cell, ClientOption.DEFAULT);
        return options.stream()
                .flatMap(option -> compare(expected, OptionTrial.run(cell, option)).stream()
                        .map(difference -> option + " " + cell + " " + difference))
                .filter(line -> DOCUMENTED.stream().noneMatch(line::matches));
    }

    /** Returns the options to test. FAIL_FAST is excluded, because it is meant to fail calls early. */
    private static List<ClientOption> options(PublicOperation operation) {
        return EnumSet.complementOf(EnumSet.of(ClientOption.DEFAULT, ClientOption.FAIL_FAST)).stream()
                .filter(option -> option.appliesTo(operation))
                .toList();
    }

    private static List<Cell> cells(PublicOperation operation) {
        Class<?> result = operation.path().get(operation.path().size() - 1).getReturnType();
        List<Cell> cells = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            for (Start start : Start.values()) {
                if (start != Start.HOLDING || AutoCloseable.class.isAssignableFrom(result)) {
                    cells.add(new Cell(operation, fault, Boolean.getBoolean("simulation.leader"), start));
                }
            }
        }
        return cells;
    }

    /**
     * Lists the steps that returned a different result or were much slower than expected. Once a step fails, the two
     * runs may have different data, so later steps only need to succeed in time.
     */
    private static List<String> compare(List<Step> expected, List<Step> actual) {
        List<String> differences = new ArrayList<>();
        boolean isSameStore = true;
        for (Step plain : expected) {
            for (Step other : actual.stream()
                    .filter(one -> one.name().equals(plain.name()))
                    .toList()) {
                boolean isSame = isSameStore ? other.result().equals(plain.result()) : other.isSuccess();
                if (plain.isSuccess() && (!isSame || other.millis() > 2 * plain.millis() + 3000)) {
                    differences.add(other + " instead of " + plain);
                }
                isSameStore &= plain.isSuccess() && other.isSuccess();
            }
        }
        return differences;
    }
}
