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
 * Tests the whole client on your transport: random calls, while random faults hit an embedded cluster of three members.
 * Extend this class and return your factory:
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
 * <p>One test uses the v3 API, if the transport declares {@code GRPC}. Another one uses the v2 API, if the transport
 * speaks HTTP/1.1. They check after each run:
 *
 * <ul>
 *   <li>A successful write was applied exactly once, and no write twice.
 *   <li>A write that failed as {@code NOT_APPLIED} was not applied.
 *   <li>Each call ended.
 *   <li>The closed client has no open threads or sockets. (Sockets are checked on Linux.)
 *   <li>v3: Reads saw the latest successful put, each watch delivered every change once and in order, and no lease
 *       ended early. The client recovered after the faults.
 *   <li>v2: No member received a write twice, and each call ended in time. So this test has the tag {@code real-time}.
 *   <li>v2: The next call starts at the endpoint that answered last. Probes can change that, so the test checks it only
 *       for the half of its clients that send none.
 * </ul>
 *
 * <p>Both are jqwik properties. If one fails, jqwik prints the shortest failing list of steps that it finds, and runs
 * these steps first the next time. The report of {@link TransportTck} lists their results. Each plays 15 lists of
 * steps, or as many as the system property {@code etcd.tck.tries} says.
 */
public abstract class FailoverTck {

    /** Creates the test. */
    protected FailoverTck() {
        // Nothing to set up.
    }

    /** Creates the factory of the transport. */
    protected abstract TransportFactory factory();

    /**
     * Returns the factor that multiplies all timeouts. Increase it for slow machines.
     *
     * @return the system property {@code etcd.tck.timeFactor}, or 1 if it is not set
     */
    protected double timeFactor() {
        return Double.parseDouble(System.getProperty("etcd.tck.timeFactor", "1"));
    }

    /**
     * Returns whether the test checks that a closed client has no open threads and sockets. Override this only if your
     * transport cannot keep rule T4.6.
     *
     * @return true by default
     */
    protected boolean checksOpenResources() {
        return true;
    }

    /**
     * Returns the directory of the report. It must be the one that your subclass of {@link TransportTck} uses.
     *
     * @return {@code target/etcd-tck} by default
     */
    protected Path reports() {
        return Path.of("target", "etcd-tck");
    }

    @Property(tries = 15)
    @Reported(RandomTest.FAILOVER_V3)
    void randomFaultsOnV3_outcomesAreTrueAndWatchesComplete(
            @ForAll(supplier = RandomSteps.V3.class) List<Step> steps, @ForAll long seed) throws InterruptedException {
        new FailoverCheck(factory(), new Timeouts(timeFactor()).forHangs(), checksOpenResources()).runV3(steps, seed);
    }

    @Property(tries = 15)
    @Tag(RealTime.TAG)
    @Reported(RandomTest.FAILOVER_V2)
    void randomFaults_everyCallEndsCorrectly(
            @ForAll(supplier = RandomSteps.V2.class) List<Step> steps, @ForAll long seed) throws InterruptedException {
        new FailoverCheck(factory(), new Timeouts(timeFactor()), checksOpenResources()).runV2(steps, seed);
    }
}
