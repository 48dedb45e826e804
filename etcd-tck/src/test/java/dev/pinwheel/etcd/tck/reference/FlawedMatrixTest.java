package dev.pinwheel.etcd.tck.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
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
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the TCK's state matrix catches flawed transports, with a flaw for every invariant and event. Each cell of
 * the matrix tests one combination of protocol, connection state and event.
 */
@Tag("slow")
class FlawedMatrixTest {
    private static final Timeouts SHORT = new Timeouts(1, Duration.ofSeconds(2), Duration.ofSeconds(2));
    private static final Timeouts LONG_PAUSES = new Timeouts(10, Duration.ofSeconds(1), Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource(textBlock = """
        # Exactly one terminal signal
        SIGNALS_TWO_ENDS, HTTP_1, AWAITING_HEADERS, SERVER_RESUMES, T2_4
        FORGETS_A_BLOCKED_UPLOAD_ON_CONNECTION_LOSS, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CONNECTION_LOSS, T2_4
        # A received request is never resent or reported as unprocessed
        RETRIES_ONCE, HTTP_1, AWAITING_HEADERS, CONNECTION_LOSS, T6_1
        REPORTS_A_BACKLOGGED_CONNECTION_AS_UNSENT, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CONNECTION_LOSS, T5_3
        REPORTS_A_QUEUED_WRITE_AS_UNSENT, HTTP_2, UPLOAD_BLOCKED_BY_SOCKET, ANOTHER_CALL_CANCELLED, T5_3
        # Bytes arrive intact
        CORRUPTS_UPLOADS_AFTER_GOAWAY, HTTP_2, DRAINING, SERVER_RESUMES, T6_2
        # The other request is unaffected
        CLOSES_THE_CONNECTION_AFTER_CANCEL, HTTP_2_TLS, RESPONSE_PAUSED, CANCEL, T4_4
        SKIPS_LATE_TRAILERS, HTTP_2, OPEN_STREAM, CANCEL, T4_4
        CANCELS_NEIGHBOURS, HTTP_1, AWAITING_HEADERS, ANOTHER_CALL_CANCELLED, T4_4
        # Nothing leaks
        DROPS_THE_RESET_OF_A_BLOCKED_UPLOAD, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, CANCEL, T4_3
        KEEPS_THE_PLACE_OF_A_RESET_STREAM, HTTP_2, QUEUED, STREAM_RESET, T2_4
        LEAKS_A_DRAINING_CONNECTION, HTTP_2, DRAINING, CLOSE, T4_6
        LEAKS_A_THREAD_ON_CLOSE, HTTP_1, IDLE, CLOSE, T4_6
        # A refused withdrawal changes nothing
        MARKS_A_REQUEST_UNSENT_IF_TOO_LATE_TO_WITHDRAW, HTTP_1, AWAITING_HEADERS, CONNECTION_LOSS, T5_3
        CANCELS_IF_TOO_LATE_TO_WITHDRAW, HTTP_1_TLS, AWAITING_HEADERS, SERVER_RESUMES, T4_7
        # Two concurrent calls work afterwards, within the connection limit
        RELEASES_A_PERMIT_FOR_A_QUEUED_REQUEST, HTTP_1, QUEUED, CANCEL, T7_1
        POOLS_A_PAUSED_CONNECTION_AFTER_A_LARGE_UPLOAD, HTTP_1, UPLOAD_BLOCKED_BY_SOCKET, SERVER_RESUMES, T2_4
        # No frame is sent on an idle stream
        RESETS_THE_STREAM_OF_A_QUEUED_REQUEST, HTTP_2_TLS, QUEUED, CANCEL, T8_14
        # Each remaining event
        STOPS_READING_WHILE_A_WRITE_IS_BLOCKED, HTTP_2, UPLOAD_BLOCKED_BY_SOCKET, ANOTHER_CALL, T3_9
        FAILS_A_PAUSED_STREAM_ON_AN_EARLY_RESPONSE, HTTP_2, OPEN_STREAM_PAUSED, EARLY_RESPONSE, T8_11
        FAILS_A_FIXED_BODY_ON_AN_EARLY_RESPONSE, HTTP_2, DRAINING, EARLY_RESPONSE, T8_11
        CANCELS_ON_AN_EARLY_RESPONSE, HTTP_2, OPEN_STREAM, EARLY_RESPONSE, T8_11
        SENDS_A_WITHDRAWN_REQUEST, HTTP_1, QUEUED, WITHDRAW, T4_7
        CANCELS_IF_TOO_LATE_TO_WITHDRAW, HTTP_1, AWAITING_HEADERS, WITHDRAW, T4_7
        WIDENS_ONLY_NEW_STREAMS, HTTP_2, DRAINING, SETTINGS_RAISED, T6_7
        KEEPS_THE_CONNECT_TIMEOUT_FOR_READS, HTTP_2_TLS, OPEN_STREAM, CONNECT_TIMEOUT, T6_5
        FAILS_A_FIXED_BODY_ON_AN_EARLY_RESPONSE, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, EARLY_RESPONSE, T8_11
        IGNORES_A_LOWER_WINDOW, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, SETTINGS_LOWERED, T8_14
        IGNORES_A_LOWER_FRAME_SIZE, HTTP_2, AWAITING_HEADERS, SETTINGS_LOWERED, T8_14
        IGNORES_THE_HPACK_TABLE_SIZE, HTTP_2, OPEN_STREAM, SETTINGS_LOWERED, T8_14
        REJECTS_UNKNOWN_SETTINGS, HTTP_2, QUEUED, SETTINGS_RAISED, T6_4
        ENDS_STREAMS_AT_A_LIMIT_OF_ZERO, HTTP_2, OPEN_STREAM, STREAM_LIMIT_ZERO, T6_4
        REJECTS_A_PING_WHILE_DRAINING, HTTP_2, DRAINING, PING, T8_8
        REJECTS_UNKNOWN_FRAMES, HTTP_2, AWAITING_HEADERS, IGNORABLE_FRAMES, T8_14
        DELIVERS_PADDING, HTTP_2, RESPONSE_PAUSED, PADDING, T3_7
        KEEPS_REQUESTS_QUEUED_AFTER_GOAWAY, HTTP_2, QUEUED, GOAWAY, T7_1
        FORGETS_A_BLOCKED_UPLOAD_AT_END_OF_INPUT, HTTP_2, UPLOAD_BLOCKED_BY_WINDOW, HALF_CLOSE, T2_4
        """)
    void flawedTransport_failsCell(Flaw flaw, Protocol protocol, State state, Event event, Rule rule) {
        Cell cell = new Cell(protocol, state, event);
        BrokenRuleError failure = failure(flaw, cell, SHORT);
        // On a busy machine, an earlier step may have timed out, so retry with the default timeouts.
        if (!failure.rules().contains(rule) || failure.seen().contains("before the event")) {
            failure = failure(flaw, cell, Timeouts.DEFAULT);
        }
        assertThat(failure)
                .hasMessageStartingWith(rule.id() + ": ")
                .hasMessageContaining("in cell [" + cell + "]")
                .hasMessageNotContaining("before the event");
    }

    @Test
    void timeout_showsProgressAndOnlyTheEventsHint() {
        Cell cell = new Cell(Protocol.HTTP_2, State.QUEUED, Event.GOAWAY);

        assertThat(failure(Flaw.KEEPS_REQUESTS_QUEUED_AFTER_GOAWAY, cell, new Timeouts(0.4)))
                .hasMessageContaining("warm-up: signals [START, HEADERS, DATA, COMPLETE], 1000 response bytes")
                .hasMessageContaining("subject: signals [START], 0 response bytes; the server saw no request")
                .hasMessageContaining("check: do accepted streams continue after a GOAWAY")
                .hasMessageNotContaining(Rule.T7_1.hint());
    }

    @Test
    void delayedSettingsAckOnIdleConnection_passes() {
        Cell cell = new Cell(Protocol.HTTP_2, State.IDLE, Event.SETTINGS_LOWERED);
        Flaws flaws = Flaws.only(Flaw.DELAYS_SETTINGS_ACKS_WHILE_IDLE);
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(flaws), Timeouts.DEFAULT)) {
            assertDoesNotThrow(() -> new CellRun(fixture).run(cell, fixture));
        }
    }

    @Test
    void withdrawRuleIsSkipped_withdrawIsNotCalled() {
        Cell cell = new Cell(Protocol.HTTP_1, State.AWAITING_HEADERS, Event.SERVER_RESUMES);
        Flaws flaws = Flaws.only(Flaw.CANCELS_IF_TOO_LATE_TO_WITHDRAW);
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(flaws), Timeouts.DEFAULT)) {
            assertDoesNotThrow(() -> new CellRun(fixture, Set.of(Rule.T4_7)).run(cell, fixture));
        }
    }

    /**
     * Runs the cell and returns its failure. If it passes, retries with longer pauses, because a busy machine may not
     * have reached the flawed state in time.
     */
    private static BrokenRuleError failure(Flaw flaw, Cell cell, Timeouts timeouts) {
        return assertThrows(BrokenRuleError.class, () -> {
            run(flaw, cell, timeouts);
            run(flaw, cell, LONG_PAUSES);
        });
    }

    private static void run(Flaw flaw, Cell cell, Timeouts timeouts) throws InterruptedException {
        try (Fixture fixture = new Fixture(new ReferenceTransportFactory(Flaws.only(flaw)), timeouts)) {
            new CellRun(fixture).run(cell, fixture);
        }
    }
}
