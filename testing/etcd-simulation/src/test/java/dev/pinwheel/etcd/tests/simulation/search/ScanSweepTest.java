package dev.pinwheel.etcd.tests.simulation.search;

import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.tests.simulation.run.Fault;
import dev.pinwheel.etcd.tests.simulation.run.Workload;
import dev.pinwheel.etcd.tests.simulation.world.RequestFault;
import dev.pinwheel.etcd.tests.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Injects faults into the reads in {@code ScanWorkloads}, because {@link SweepTest} mostly hits the setup writes. */
@Tag("slow")
@Tag("nightly")
class ScanSweepTest {
    private static final int KINDS = RequestFault.all().size() + Fault.values().length;
    private static final int LAST_REQUESTS = 6;
    private static final Duration END_OF_WORKLOAD = Duration.ofSeconds(10);

    @ParameterizedTest
    @Timeout(300)
    @CsvSource({"longScan, V3_7, 1", "longMirror, V3_7, 1", "longScan, V3_6, 1", "longMirror, V3_6, 1"})
    void reads_keepAllGuarantees(String name, EtcdVersion version, int worlds) {
        Search search = new Search("SweepTest");
        Workload workload = Workload.named(name);
        SplittableRandom random = new SplittableRandom(Long.getLong("simulation.seed", 1));
        for (int done = 0; done < worlds; ) {
            Sweep sweep = Sweep.random(workload, random);
            if (WorldOptions.random(sweep.variant()).version() == version) {
                disturb(search, sweep, random);
                done++;
            }
        }
        search.conclude();
    }

    private static void disturb(Search search, Sweep sweep, SplittableRandom random) {
        int requests = (int) search.run(sweep.script(), "-Dsimulation.case=" + sweep.name()).stream()
                .flatMap(run -> run.journal().requests.get("a").stream())
                .filter(time -> time.compareTo(END_OF_WORKLOAD) < 0)
                .count();
        for (int kind = random.nextInt(4); kind < KINDS && requests >= LAST_REQUESTS; kind += 4) {
            sweep.run(search, (requests - 1 - random.nextInt(LAST_REQUESTS)) * KINDS + kind);
        }
    }
}
