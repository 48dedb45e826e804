package dev.pinwheel.etcd.transport.apache;

import java.util.ArrayList;
import java.util.List;

/**
 * The streams that the client has reset, and on which frames may still arrive. Used only by the connection's I/O
 * thread.
 *
 * <p>HTTP/2 does not acknowledge a reset. But a server that acknowledges later settings has read the reset, and sends
 * nothing more on its stream. Only one SETTINGS frame is under way at a time, because Go's server acknowledges several
 * of them only once.
 */
final class UnconfirmedResets {
    private final List<Integer> sinceLastSettings = new ArrayList<>();
    private List<Integer> beforeLastSettings = List.of();
    private boolean awaitsAck = true; // HttpCore begins the connection with settings of its own.

    /** Notes that a stream is being reset. */
    void add(int stream) {
        sinceLastSettings.add(stream);
    }

    /** Returns whether settings have to be sent now. */
    boolean needsSettings() {
        return !awaitsAck && !sinceLastSettings.isEmpty();
    }

    void onSettingsSent() {
        awaitsAck = true;
        beforeLastSettings = List.copyOf(sinceLastSettings);
        sinceLastSettings.clear();
    }

    /** Removes and returns the streams whose resets the server has read. */
    List<Integer> onSettingsAck() {
        List<Integer> confirmed = beforeLastSettings;
        beforeLastSettings = List.of();
        awaitsAck = false;
        return confirmed;
    }
}
