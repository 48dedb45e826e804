package dev.pinwheel.etcd.transport.apache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The streams that the server of one connection counts as open: those that neither side has reset, and whose request or
 * response has not ended. Used only by the connection's I/O thread.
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
