package dev.pinwheel.etcd.transport.apache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the streams that the server considers open. A stream stays open until either side resets it, or both its
 * request and response have ended. Used only by the connection's I/O thread.
 */
final class OpenStreams {
    private enum Ended {
        NOTHING,
        REQUEST,
        RESPONSE
    }

    private final Map<Integer, Ended> streams = new HashMap<>();

    void add(int stream) {
        streams.put(stream, Ended.NOTHING);
    }

    void onRequestEnded(int stream) {
        streams.remove(stream, Ended.RESPONSE);
        streams.replace(stream, Ended.REQUEST);
    }

    void onResponseEnded(int stream) {
        streams.remove(stream, Ended.REQUEST);
        streams.replace(stream, Ended.RESPONSE);
    }

    /** Forgets a stream that is reset. Returns whether it was open. */
    boolean remove(int stream) {
        return streams.remove(stream) != null;
    }

    boolean contains(int stream) {
        return streams.containsKey(stream);
    }

    int count() {
        return streams.size();
    }

    /** Returns the streams that were opened after this one. */
    List<Integer> after(int stream) {
        return streams.keySet().stream().filter(other -> other > stream).toList();
    }
}
