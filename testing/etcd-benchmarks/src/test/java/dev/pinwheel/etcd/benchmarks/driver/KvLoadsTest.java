package dev.pinwheel.etcd.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class KvLoadsTest {

    @Test
    @Tag("real-time")
    void firstCallWatchesAndMemory_printTheirLines() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(
                    ("--api v3 --variant jdk --endpoints " + cluster.endpoints().get(0)
                                    + " --bench first,watch,watch,memory --concurrency 5 --seconds .2 --warmup 0")
                            .split(" "));
            assertThat(run.err()).isEmpty();
            assertThat(String.join(";", run.out()))
                    .matches("bench first 1 [1-9]\\d*;(bench watch 5 \\d+ \\d+ \\d+ 0;){2}bench memory 5 [1-9]\\d*");
        }
    }

    @Test
    void snapshot_containsValuesOfTheGivenSize() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(("--api v3 --variant jdk --endpoints "
                            + cluster.endpoints().get(0) + " --bench snapshot --value-size 1000")
                    .split(" "));

            assertThat(run.err()).isEmpty();
            assertThat(run.out()).singleElement().asString().matches("bench snapshot 1 [1-9]\\d* \\d{7}");
        }
    }

    @ParameterizedTest
    @Tag("real-time")
    @ValueSource(strings = {"sync", "async"})
    void joinedCalls_ofEachMode_succeed(String mode) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(("--api v3 --variant jdk --settings joined --endpoints "
                            + cluster.endpoints().get(0)
                            + " --bench get,put --concurrency 20 --seconds 1 --warmup 0 --mode " + mode)
                    .split(" "));
            assertThat(run.err()).isEmpty();
            assertThat(run.out()).hasSize(2).allMatch(line -> line.matches("bench (get|put) 20 (\\d+ ){3}0 [1-9]\\d*"));
        }
    }

    @Test
    @Tag("real-time")
    void locks_areAcquiredWithoutAFailure() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(
                    ("--api v3 --variant jdk --endpoints " + cluster.endpoints().get(0)
                                    + " --bench lock,write-lock,read-write-lock --concurrency 3 --seconds .3 --warmup 0")
                            .split(" "));
            assertThat(run.err()).isEmpty();
            assertThat(run.out())
                    .hasSize(3)
                    .allMatch(line -> line.matches("bench \\S*lock 3 [1-9]\\d* \\d+ \\d+ 0 [1-9]\\d*"));
        }
    }
}
