package dev.pinwheel.etcd.transport.apache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.hc.core5.http2.H2Error;
import org.apache.hc.core5.http2.frame.DefaultFrameFactory;
import org.apache.hc.core5.http2.impl.nio.FrameOutputBuffer;
import org.apache.hc.core5.reactor.Command;
import org.apache.hc.core5.reactor.ProtocolIOSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Http2SessionTest {
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Integer> written = new ArrayList<>(); // The size of each socket write.
    private final ByteBuffer wire = ByteBuffer.allocate(200_000);
    private final Command request = () -> true;
    private int free = Integer.MAX_VALUE; // The free space in the socket's send buffer.
    private int events;

    private final Http2Session session = new Http2Session(
            (ProtocolIOSession) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {ProtocolIOSession.class},
                    (_, method, arguments) -> answer(method, arguments)),
            () -> false);

    private @Nullable Object answer(Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "getLock" -> lock;
            case "isOpen" -> true;
            case "getEventMask" -> events;
            case "write" -> write((ByteBuffer) arguments[0]);
            case "setEvent" -> withEvents(events | (int) arguments[0]);
            case "clearEvent" -> withEvents(events & ~(int) arguments[0]);
            case "enqueue" -> withEvents(events | SelectionKey.OP_WRITE);
            case "poll" -> request;
            default -> throw new UnsupportedOperationException(method.getName());
        };
    }

    private @Nullable Object withEvents(int next) {
        events = next;
        return null;
    }

    private int write(ByteBuffer source) {
        int count = Math.min(free, source.remaining());
        wire.put(source.slice().limit(count));
        source.position(source.position() + count);
        free -= count;
        written.add(count);
        return count;
    }

    private boolean hasOutputEvent() {
        return (events & SelectionKey.OP_WRITE) != 0;
    }

    private static ByteBuffer frame(int length) {
        return ByteBuffer.allocate(length);
    }

    @Test
    void framesOfAnEvent_areSentTogether() throws IOException {
        session.begin();
        assertThat(session.write(frame(18)) + session.write(frame(28))).isEqualTo(46);
        assertThat(written).isEmpty();
        session.end();
        assertThat(written).containsExactly(46);
        assertThat(session.write(frame(17))).isEqualTo(17);
        assertThat(written).containsExactly(46, 17);
    }

    @Test
    void longFrame_isSentAfterTheOthers() throws IOException {
        session.begin();
        session.write(frame(18));
        assertThat(session.write(frame(100_000))).isEqualTo(100_000);
        session.end();
        assertThat(written).containsExactly(18, 100_000);
    }

    @Test
    void fullSocket_waitsForTheOutputEvent() throws IOException {
        free = 10;
        session.begin();
        session.write(frame(18));
        session.end();
        assertThat(hasOutputEvent()).isTrue();
        free = Integer.MAX_VALUE;
        session.begin();
        session.clearEvent(SelectionKey.OP_WRITE);
        session.end();
        assertThat(written).containsExactly(10, 8);
        assertThat(hasOutputEvent()).isFalse();
    }

    @Test
    void placeholderOfDelayedAnswer_isNotSent() throws IOException {
        FrameOutputBuffer httpCore = new FrameOutputBuffer(Http2Frames.MAX_FRAME);
        httpCore.write(Http2Output.NO_FRAME, session);
        assertThat(httpCore.isEmpty()).isTrue();
        assertThat(written).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resetOnFullSocket_followsOnlyTheBacklog(boolean isBodyNext) throws IOException {
        ByteBuffer cut = encoded(Frame.DATA, 100);
        free = 10;
        session.write(cut);
        session.begin();
        session.send(new DefaultFrameFactory().createResetStream(1, H2Error.NO_ERROR));
        assertThat(session.poll()).as("a request that would overtake the reset").isNull();

        free = Integer.MAX_VALUE;
        session.write(cut);
        session.write(encoded(Frame.HEADERS, 5));
        session.write(encoded(Frame.DATA, 0));
        if (!isBodyNext) {
            assertThat(session.poll()).isSameAs(request);
        }
        int next = isBodyNext ? Frame.DATA : Frame.HEADERS;
        session.write(encoded(next, 7));
        session.end();

        ByteBuffer expected = ByteBuffer.allocate(200)
                .put(encoded(Frame.DATA, 100))
                .put(encoded(Frame.HEADERS, 5))
                .put(encoded(Frame.DATA, 0))
                .put(encoded(Frame.RST_STREAM, Integer.BYTES))
                .put(encoded(next, 7));
        assertThat(wire.flip()).isEqualTo(expected.flip());
    }

    private static ByteBuffer encoded(int type, int length) {
        return ByteBuffer.wrap(new Frame(type, 0, 1, new byte[length]).encoded());
    }

    @Test
    void requestDuringAnEvent_keepsTheOutputEvent() throws Exception {
        session.begin();
        Thread caller = new Thread(() -> session.enqueue(() -> true, Command.Priority.NORMAL), "caller");
        caller.start();
        caller.join();
        session.clearEvent(SelectionKey.OP_WRITE);
        session.end();
        assertThat(hasOutputEvent()).isTrue();
    }
}
