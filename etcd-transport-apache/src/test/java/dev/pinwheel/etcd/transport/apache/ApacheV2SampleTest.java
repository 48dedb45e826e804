package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.tck.failover.FailoverCheck;
import dev.pinwheel.etcd.tck.failover.RandomSteps;
import dev.pinwheel.etcd.tck.failover.Step;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Runs a few fixed samples of the TCK's random v2 failover test in the default build, without timing assertions. */
class ApacheV2SampleTest {

    @Property(tries = 3)
    void randomFaults_outcomesAreTrue(@ForAll(supplier = RandomSteps.V2.class) List<Step> steps, @ForAll long seed)
            throws InterruptedException {
        new FailoverCheck(new ApacheTransportFactory(), Timeouts.DEFAULT, true).runV2Untimed(steps, seed);
    }
}
