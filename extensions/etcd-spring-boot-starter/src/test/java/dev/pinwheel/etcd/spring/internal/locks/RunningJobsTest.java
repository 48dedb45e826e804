package dev.pinwheel.etcd.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RunningJobsTest {

    @Test
    void locksThatExpireWithoutARelease_areForgotten() {
        RunningJobs running = new RunningJobs();
        running.add("held", Instant.MAX);
        running.add("extended", Instant.EPOCH);
        running.extend("extended", Instant.MAX);
        List<String> expired = IntStream.range(0, 100).mapToObj(i -> "job" + i).toList();

        expired.forEach(owner -> running.add(owner, Instant.EPOCH));

        assertThat(expired).filteredOn(running::contains).hasSizeLessThanOrEqualTo(3);
        assertThat(List.of("held", "extended")).allMatch(running::contains);
    }
}
