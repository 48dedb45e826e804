package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.matrix.Event;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineExecutionResults;

/** If a transport opts out of a rule, the TCK must skip the state matrix tests that depend on that rule. */
class SkippedMatrixRuleTest {

    static class WaitsInExecute extends TransportTck {
        WaitsInExecute() {
            skip("T2.2", "the stack waits for a free connection");
            skip("T6.5", "takes long");
        }

        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.WAITS_FOR_A_CONNECTION_IN_EXECUTE));
        }

        @Override
        protected Path reports() {
            return Path.of("target", "etcd-tck", "flaws");
        }
    }

    abstract static class RejectsUnknownFrames extends TransportTck {
        RejectsUnknownFrames(String skipped) {
            skip(skipped, "the stack rejects unknown frames");
            skip("T6.5", "takes long");
        }

        @Override
        protected TransportFactory factory() {
            return new ReferenceTransportFactory(Flaws.only(Flaw.REJECTS_UNKNOWN_FRAMES));
        }

        @Override
        protected Path reports() {
            return Path.of("target", "etcd-tck", "flaws");
        }
    }

    static class SkipsFrameRule extends RejectsUnknownFrames {
        SkipsFrameRule() {
            super("T8.14");
        }
    }

    static class SkipsBodyRule extends RejectsUnknownFrames {
        SkipsBodyRule() {
            super("T3.7");
        }
    }

    @Test
    @Tag("slow")
    void frameRuleIsSkipped_skipsOnlyItsCells() {
        // The CONNECT_TIMEOUT cases are skipped as well, because the suite also opts out of T6.5.
        long own = Cell.sample().stream()
                .filter(cell -> cell.event() == Event.IGNORABLE_FRAMES || cell.event() == Event.CONNECT_TIMEOUT)
                .count();
        runSample(SkipsFrameRule.class)
                .testEvents()
                .assertStatistics(
                        cells -> cells.aborted(own).succeeded(Cell.sample().size() - own));
    }

    @Test
    void bodyRuleIsSkipped_alsoSkipsUnknownFrames() {
        runSample(SkipsBodyRule.class)
                .allEvents()
                .assertStatistics(events -> events.skipped(1).failed(0));
    }

    @Test
    void blockingExecuteIsSkipped_skipsTheMatrix() {
        runSample(WaitsInExecute.class)
                .allEvents()
                .assertStatistics(events -> events.skipped(1).failed(0));
    }

    private static EngineExecutionResults runSample(Class<? extends TransportTck> suite) {
        return SuiteTests.select(suite, Set.of("eventInState_keepsInvariants"), "MatrixSample")
                .execute();
    }
}
