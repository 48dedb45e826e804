package dev.pinwheel.etcd.tck;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.certification.RandomTest;
import dev.pinwheel.etcd.tck.certification.RealTime;
import dev.pinwheel.etcd.tck.failover.FailoverCheck;
import dev.pinwheel.etcd.tck.failover.RandomSteps;
import dev.pinwheel.etcd.tck.failover.Step;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests the whole client on your transport, by making random calls while injecting random faults into a three-member
 * embedded cluster. Extend this class and return your factory:
 *
 * <pre>{@code
 * class MyFailoverTest extends FailoverTck {
 *     @Override
 *     protected TransportFactory factory() {
 *         return new MyTransportFactory();
 *     }
 * }
 * }</pre>
 *
 * <p>The v3 test runs if your factory declares {@code GRPC}, and the v2 test if your transport supports HTTP/1.1. They
 * check that:
 *
 * <ul>
 *   <li>Every successful write was applied exactly once, and no write was applied twice.
 *   <li>No write reported as {@code NOT_APPLIED} was applied.
 *   <li>Every call finished.
 *   <li>Closing the client left no threads or sockets behind. Sockets are checked only on Linux.
 *   <li>v3: Reads saw the latest successful put, each watch delivered every change once and in order, no lease ended
 *       early, and the client recovered after the faults.
 *   <li>v2: The cluster received each write at most once, and every call finished on time. Because of that time limit,
 *       the v2 test is tagged {@code real-time}.
 *   <li>v2: The next call starts at the endpoint that responded last. Probes can change that endpoint, so this is
 *       checked only in samples that disable probes, which is about half of them.
 * </ul>
 *
 * <p>Both tests are jqwik properties, and their results appear in the {@link TransportTck} report. Each runs 15 random
 * sequences of steps, unless the {@code etcd.tck.tries} system property sets a different number. After a failure, jqwik
 * prints the shortest failing sequence it can find, and tries it first on the next run.
 */
public abstract class FailoverTck {

    /** Creates the test. */
    protected FailoverTck() {
        // Nothing to set up.
    }

    /** Returns the factory for the transport to test. The suite calls this repeatedly. */
    protected abstract TransportFactory factory();

    /**
     * Returns the multiplier for the suite's time limits. Increase it on slow machines. Waits that only detect hangs
     * stay at 30 s for factors from 1 to 3.
     *
     * @return the {@code etcd.tck.timeFactor} system property, or 1 if it is not set
     */
    protected double timeFactor() {
        return Double.parseDouble(System.getProperty("etcd.tck.timeFactor", "1"));
    }

    /**
     * Returns whether to check that closing the client leaves no threads or sockets behind. Override this only if your
     * transport cannot release them in {@code close}.
     *
     * @return true by default
     */
    protected boolean checksOpenResources() {
        return true;
    }

    /**
     * Returns the report directory. Use the same directory as in your {@link TransportTck} subclass.
     *
     * @return {@code target/etcd-tck} by default
     */
    protected Path reports() {
        return Path.of("target", "etcd-tck");
    }

    @Property(tries = 15)
    @ReportedProperty(RandomTest.FAILOVER_V3)
    void randomFaultsOnV3_outcomesAreTrueAndWatchesComplete(
            @ForAll(supplier = RandomSteps.V3.class) List<Step> steps, @ForAll long seed) throws InterruptedException {
        new FailoverCheck(factory(), new Timeouts(timeFactor()).forHangs(), checksOpenResources()).runV3(steps, seed);
    }

    @Property(tries = 15)
    @Tag(RealTime.TAG)
    @ReportedProperty(RandomTest.FAILOVER_V2)
    void randomFaults_everyCallEndsCorrectly(
            @ForAll(supplier = RandomSteps.V2.class) List<Step> steps, @ForAll long seed) throws InterruptedException {
        new FailoverCheck(factory(), new Timeouts(timeFactor()), checksOpenResources()).runV2(steps, seed);
    }
}
