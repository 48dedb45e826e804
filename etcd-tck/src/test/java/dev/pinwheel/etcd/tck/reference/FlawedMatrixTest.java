package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import dev.pinwheel.etcd.tck.fixture.Timeouts;
import dev.pinwheel.etcd.tck.matrix.Cell;
import dev.pinwheel.etcd.tck.matrix.CellRun;
import dev.pinwheel.etcd.tck.matrix.Event;
import dev.pinwheel.etcd.tck.matrix.Protocol;
import dev.pinwheel.etcd.tck.matrix.State;
import dev.pinwheel.etcd.tck.rule.BrokenRuleError;
import dev.pinwheel.etcd.tck.rule.Rule;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For each invariant of the state matrix, a transport that breaks it fails a cell. */
@Tag("slow")
class FlawedMatrixTest {
    private static final Timeouts SHORT = new Timeouts(1, Duration.ofSeconds(2), Duration.ofSeconds(2));

    @ParameterizedTest
    @CsvSource(textBlock = """
        # Exactly one terminal signal
        SIGNALS_TWO_ENDS, HTTP_1, AWAITING_HEADERS, SERVER_RESUMES, T2_4
        FORGETS_A_BLOCKED_UPLOAD_ON_CONNECTION_LOSS, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CONNECTION_LOSS, T2_4
        # A received request is never resent or reported as unprocessed
        RETRIES_ONCE, HTTP_1, AWAITING_HEADERS, CONNECTION_LOSS, T6_1
        REPORTS_A_BACKLOGGED_CONNECTION_AS_UNSENT, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CONNECTION_LOSS, T5_3
        # Bytes arrive intact
        CORRUPTS_UPLOADS_AFTER_GOAWAY, HTTP_2, DRAINING, SERVER_RESUMES, T6_2
        # The other request is unaffected
        CLOSES_THE_CONNECTION_AFTER_CANCEL, HTTP_2_TLS, RESPONSE_PAUSED, CANCEL, T4_4
        SKIPS_LATE_TRAILERS, HTTP_2, OPEN_STREAM, CANCEL, T4_4
        # Nothing leaks
        DROPS_THE_RESET_OF_A_BLOCKED_UPLOAD, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CANCEL, T4_3
        KEEPS_THE_PLACE_OF_A_RESET_STREAM, HTTP_2, QUEUED, STREAM_RESET, T2_4
        LEAKS_A_DRAINING_CONNECTION, HTTP_2, DRAINING, CLOSE, T4_6
        LEAKS_A_THREAD_ON_CLOSE, HTTP_1, IDLE, CLOSE, T4_6
        """)
    void flawedTransport_failsCell(Flaw flaw, Protocol protocol, State state, Event event, Rule rule) {
        Cell cell = new Cell(protocol, state, event);
        BrokenRuleError failure = failure(flaw, cell, SHORT);
        if (!failure.rules().contains(rule)) { // On a busy machine, an earlier step may have timed out.
            failure = failure(flaw, cell, Timeouts.DEFAULT);
        }
        assertThat(failure).hasMessageStartingWith(rule.id() + ": ").hasMessageContaining("in cell [" + cell + "]");
    }

    private static BrokenRuleError failure(Flaw flaw, Cell cell, Timeouts timeouts) {
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(Flaws.only(flaw)), timeouts)) {
            return assertThrows(BrokenRuleError.class, () -> new CellRun(fixture).run(cell, fixture));
        }
    }
}
