package dev.pinwheel.etcd.transport.apache;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks streams that the client has reset, but on which frames may still arrive. Used only by the connection's I/O
 * thread.
 *
 * <p>HTTP/2 does not acknowledge RST_STREAM, so we follow it with a SETTINGS frame. The ACK proves that the server has
 * read the reset, and will send nothing more on that stream. Only one SETTINGS frame is in flight at a time, because
 * Go's server can merge several ACKs into one.
 */
final class UnconfirmedResets {
    private final List<Integer> sinceLastSettings = new ArrayList<>();
    private List<Integer> beforeLastSettings = List.of();
    private boolean awaitsAck = true; // HttpCore sends the connection's initial SETTINGS frame.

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
