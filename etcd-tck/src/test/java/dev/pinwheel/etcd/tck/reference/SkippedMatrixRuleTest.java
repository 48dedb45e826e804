package dev.pinwheel.etcd.tck.reference;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.TransportTck;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The state matrix does not fail a transport for a rule that it skips. */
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

    @Test
    void blockingExecuteIsSkipped_skipsTheMatrix() {
        SuiteTests.select(WaitsInExecute.class, Set.of("eventInState_keepsInvariants"), "MatrixSample")
                .execute()
                .allEvents()
                .assertStatistics(events -> events.skipped(1).failed(0));
    }
}
