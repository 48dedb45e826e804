package dev.pinwheel.etcd.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KvComparisonTest {

    @Test
    @Tag("real-time")
    void eachOperation_isComparedWithTheFirst() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(("--api v3 --endpoints " + cluster.endpoints().get(0)
                            + " --compare put,put-once,put-joined --concurrency 4 --rounds 1 --seconds .2 --warmup .2")
                    .split(" "));
            assertThat(run.err()).isEmpty();
            assertThat(run.out())
                    .hasSize(3)
                    .allMatch(line -> line.matches("compare put\\S* 4 [1-9]\\d* \\d+\\.\\d\\d 0 apache"));
            assertThat(run.out().get(0)).contains(" 1.00 ");
        }
    }
}
