package dev.pinwheel.etcd.tck.server;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Announces limits, and refills a window when half of it is used, as common servers do. Not thread-safe. */
final class LimitedFlow implements FlowControl {
    private final Http2Limits limits;
    private final Map<Integer, Integer> usedBytes = new HashMap<>(); // By stream ID. 0 is the connection.
    private int requestFrames;
    private boolean hasChanged;

    LimitedFlow(Http2Limits limits) {
        this.limits = limits;
    }

    @Override
    public List<Frame> preface() {
        Frame settings = limits.first().frame();
        int added = limits.connectionWindow() - Http2Limits.DEFAULT_WINDOW;
        return added == 0
                ? List.of(settings)
                : List.of(settings, Frame.ofNumbers(Frame.WINDOW_UPDATE, Frame.CONNECTION, added));
    }

    @Override
    public List<Frame> received(Frame frame) {
        if (frame.type() == Frame.RST_STREAM) {
            usedBytes.remove(frame.stream());
        }
        if (frame.type() != Frame.HEADERS && frame.type() != Frame.DATA) {
            return new ArrayList<>();
        }
        count(frame);
        List<Frame> frames = new ArrayList<>();
        if (isChangeDue()) {
            hasChanged = true;
            frames.add(limits.later().frame());
        }
        // Check every window, because the new SETTINGS may have shrunk them.
        for (Map.Entry<Integer, Integer> used : usedBytes.entrySet()) {
            if (used.getValue() > window(used.getKey()) / 2) {
                frames.add(Frame.ofNumbers(Frame.WINDOW_UPDATE, used.getKey(), used.getValue()));
                used.setValue(0);
            }
        }
        return frames;
    }

    private void count(Frame frame) {
        requestFrames++;
        if (frame.type() == Frame.DATA) {
            usedBytes.merge(Frame.CONNECTION, frame.windowSize(), Integer::sum);
            usedBytes.merge(frame.stream(), frame.windowSize(), Integer::sum);
        }
        if (frame.hasFlag(Frame.END_STREAM)) {
            usedBytes.remove(frame.stream());
        }
    }

    private boolean isChangeDue() {
        return !hasChanged
                && (requestFrames >= limits.framesUntilChange()
                        || limits.first().window() == 0);
    }

    private int window(int stream) {
        if (stream == Frame.CONNECTION) {
            return limits.connectionWindow();
        }
        return hasChanged ? limits.later().window() : limits.first().window();
    }
}
