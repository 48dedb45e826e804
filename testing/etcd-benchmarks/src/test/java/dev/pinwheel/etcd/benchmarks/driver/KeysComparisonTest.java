package dev.pinwheel.etcd.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class KeysComparisonTest {

    @Test
    @Tag("real-time")
    void eachOperation_isMeasuredWithEachVariant() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Run run = Run.of(("--endpoints " + cluster.endpoints().get(0) + " --compare get,set --keys 2"
                            + " --variant raw-okhttp,okhttp --concurrency 2 --rounds 5 --seconds .2 --warmup .1")
                    .split(" "));

            assertThat(run.err()).isEmpty();
            assertThat(run.out())
                    .map(line -> line.replaceFirst(" 2 [1-9]\\d* \\S+ 0 ", " without errors on "))
                    .containsExactly(
                            "compare get without errors on raw-okhttp",
                            "compare set without errors on raw-okhttp",
                            "compare get without errors on okhttp",
                            "compare set without errors on okhttp");
        }
    }

    @Test
    void watch_isRefused() {
        assertThat(Run.of("--compare", "watch").err()).contains("--compare supports get, set and dir");
    }
}
