package dev.pinwheel.etcd.tck.server;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.util.List;
import java.util.Map;

/** Decides which SETTINGS and WINDOW_UPDATE frames a gateway sends on one connection. */
interface FlowControl {

    /** Announces no limits, and gives each received byte back to the windows at once. */
    FlowControl UNLIMITED = new FlowControl() {
        @Override
        public List<Frame> preface() {
            return List.of(Frame.ofSettings(Map.of()));
        }

        @Override
        public List<Frame> received(Frame frame) {
            int size = frame.payload().length;
            if (frame.type() != Frame.DATA || size == 0) {
                return List.of();
            }
            Frame forConnection = Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, size);
            return frame.hasFlag(Frame.END_STREAM)
                    ? List.of(forConnection)
                    : List.of(forConnection, Frame.ofNumbers(Frame.WINDOW_UPDATE, frame.stream(), size));
        }
    };

    /** Returns the first frames of the connection. */
    List<Frame> preface();

    /** Returns the frames to send after a frame of the client. */
    List<Frame> received(Frame frame);
}
