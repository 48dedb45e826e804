package dev.pinwheel.etcd.internal.v3.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrantTracesTest {
    private final GrantTraces traces = new GrantTraces();

    @Test
    void onlyGrantsFromTheSamePlace_shareATrace() {
        List<Throwable> inLoop = Stream.generate(traces::here).limit(3).toList();
        Throwable elsewhere = grantElsewhere();

        assertThat(inLoop).containsOnly(inLoop.get(0));
        assertThat(elsewhere).hasStackTraceContaining("grantElsewhere");
    }

    private Throwable grantElsewhere() {
        return traces.here();
    }
}
