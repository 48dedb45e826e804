package dev.pinwheel.etcd.tck.matrix;

import dev.pinwheel.etcd.tck.rule.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One combination of protocol, state and event. */
public record Cell(Protocol protocol, State state, Event event) {

    /** Returns all possible cells. */
    public static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (Protocol protocol : Protocol.values()) {
            for (State state : State.values()) {
                for (Event event : Event.values()) {
                    cells.add(new Cell(protocol, state, event));
                }
            }
        }
        return cells.stream().filter(cell -> cell.whyImpossible().isEmpty()).toList();
    }

    private Optional<String> whyImpossible() {
        boolean needsWindow = state == State.UPLOAD_BLOCKED_BY_WINDOW || state == State.OPEN_UPLOAD_BLOCKED_BY_WINDOW;
        if (!protocol.isHttp2() && (needsWindow || state == State.DRAINING || event == Event.STREAM_RESET)) {
            return Optional.of("HTTP/1.1 has no flow control, GOAWAY or stream resets");
        }
        if (event == Event.STREAM_RESET && (state == State.CONNECTING || state == State.IDLE)) {
            return Optional.of("the connection has no stream to reset");
        }
        if (event == Event.SERVER_RESUMES && state == State.IDLE) {
            return Optional.of("nothing on an idle connection is waiting for the server");
        }
        return Optional.empty();
    }

    /** Whether this cell is in a fixed sample, which has at most one event for each protocol and state. */
    @SuppressWarnings("EnumOrdinal") // Any order of the constants gives a valid sample.
    public boolean isInSample() {
        return (protocol.ordinal() + state.ordinal()) % Event.values().length == event.ordinal();
    }

    /** Whether this cell relies on the rules for gRPC (T8). */
    public boolean needsGrpc() {
        return protocol.isHttp2() && (state.needsGrpcForHttp2() || event == Event.STREAM_RESET);
    }

    /** Returns the rule that is broken if a call fails that should have been unaffected. */
    Rule isolationRule() {
        return state == State.DRAINING ? Rule.T8_7 : event.isolationRule();
    }

    /** Whether a new call may have to wait until the server resumes. */
    boolean mayDelayNewCalls() {
        return state == State.CONNECTING || state == State.QUEUED || blocksSharedSocket();
    }

    boolean blocksSharedSocket() {
        return protocol.isHttp2() && state == State.UPLOAD_BLOCKED_BY_SOCKET;
    }

    @Override
    public String toString() {
        return protocol + ", " + state + ", " + event;
    }
}
