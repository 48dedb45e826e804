package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts that were written for the released {@code --check-upgrade} keep working. */
@Tag("slow") // The command watches the metrics for 3 s.
class ReleasedUpgradeCheckTest extends WithCluster {
    /** Each line gives a scenario name, its expected exit status, and its expected JSON fields. */
    private static final Path RELEASED = Path.of("src/test/resources/released/check-upgrade-4c6ecfa6.txt");

    private static final Requests METRICS = Requests.path("/metrics");

    @Test
    void withoutKeys_isReady() throws IOException {
        etcd.faults().always().matching(METRICS).inject(syncs(1));

        assertAsReleased("ready");
    }

    @Test
    void withKeys_namesThem() throws IOException {
        set("a=1");
        etcd.faults().always().matching(METRICS).inject(syncs(1));

        assertAsReleased("keys-left");
    }

    @Test
    void withGrowingSyncs_reportsKeysWithTtl() throws IOException {
        etcd.faults().next(1).matching(METRICS).inject(syncs(1));
        etcd.faults().next(1).matching(METRICS).inject(syncs(2));

        assertAsReleased("keys-with-ttl");
    }

    @Test
    void withoutMetrics_fails() throws IOException {
        etcd.faults().always().matching(METRICS).inject(Fault.answer(200, ""));

        assertAsReleased("no-metrics");
    }

    private static Fault syncs(int count) {
        return Fault.answer(200, "etcd_server_apply_duration_seconds_count{op=\"SYNC\"} " + count);
    }

    private void assertAsReleased(String situation) throws IOException {
        List<String> released = Files.readAllLines(RELEASED).stream()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(words -> words.get(0).equals(situation))
                .findFirst()
                .orElseThrow();

        Command command = run("--check-upgrade", "--json");

        assertThat(command.output()).contains(released.subList(2, released.size()));
        assertThat(command.status()).hasToString(released.get(1));
    }
}
