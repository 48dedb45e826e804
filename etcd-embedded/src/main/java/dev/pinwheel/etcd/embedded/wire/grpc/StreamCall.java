package dev.pinwheel.etcd.embedded.wire.grpc;

import dev.pinwheel.etcd.embedded.request.Headers;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import dev.pinwheel.etcd.embedded.wire.http2.ErrorCode;
import dev.pinwheel.etcd.embedded.wire.server.ServerConnection;
import dev.pinwheel.etcd.embedded.wire.server.ServerStream;
import dev.pinwheel.etcd.embedded.wire.server.StreamListener;
import dev.pinwheel.etcd.embedded.wire.server.StreamRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A gRPC call on an HTTP/2 stream. */
final class StreamCall implements GrpcCall, StreamListener {
    private static final long CONGESTED = 1 << 20;
    private static final int UNKNOWN = 2;
    private static final int DEADLINE_EXCEEDED = 4;
    private static final int UNIMPLEMENTED = 12;
    private static final int INTERNAL = 13;
    private static final int PREFIX_LENGTH = 5;

    private final StreamRequest request;
    private final ServerStream stream;
    private final String encoding;
    private final Optional<Duration> timeout;
    private final MessageReader messages;
    private final AtomicLong unsent = new AtomicLong();

    // Used on the server's thread only.
    private final Queue<Runnable> whenReady = new ArrayDeque<>(1);
    private @Nullable GrpcListener listener;
    private boolean hasHead;
    private boolean ended;
    private boolean stalled;

    StreamCall(StreamRequest request, ServerStream stream, int maxMessageBytes) {
        this.request = request;
        this.stream = stream;
        this.encoding = request.headers().first("grpc-encoding").orElse("identity");
        this.timeout = request.headers().first(Timeout.HEADER).map(Timeout::parse);
        this.messages = new MessageReader(maxMessageBytes, isGzip());
    }

    /** Lets the handler open the call, unless the client compresses it in an unknown way. */
    void open(GrpcHandler handler) {
        boolean knowsGzip = stream.port().release() != EtcdVersion.V3_4;
        if (!encoding.equals("identity") && !(isGzip() && knowsGzip)) {
            String text = "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"";
            finish(new GrpcStatus(UNIMPLEMENTED, text));
            return;
        }
        timeout.ifPresent(time -> stream.schedule(time, this::expire));
        listener = handler.open(this);
    }

    @Override
    public ServerConnection connection() {
        return stream.connection();
    }

    @Override
    public String method() {
        return request.path().startsWith("/") ? request.path().substring(1) : request.path();
    }

    @Override
    public Headers metadata() {
        return request.headers();
    }

    @Override
    public Optional<Duration> timeout() {
        return timeout;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        stream.run(() -> stream.schedule(delay, task));
    }

    @Override
    public void send(byte[] message) {
        boolean compresses = isGzip() && message.length > 0;
        byte[] sent = compresses ? Gzip.compress(message) : message;
        byte[] prefix = ByteBuffer.allocate(PREFIX_LENGTH)
                .put((byte) (compresses ? 1 : 0))
                .putInt(sent.length)
                .array();
        unsent.addAndGet(sent.length);
        stream.run(() -> {
            if (!ended && !stalled) {
                sendHead();
                stream.sendData(prefix, () -> {});
                stream.sendData(sent, () -> sent(sent.length));
            }
        });
    }

    @Override
    public boolean isCongested() {
        return hasMuchToSend() || stream.isConnectionCongested();
    }

    @Override
    public void whenReady(Runnable task) {
        stream.run(() -> stream.whenConnectionReady(() -> {
            if (hasMuchToSend()) {
                whenReady.add(task);
            } else {
                stream.schedule(Duration.ZERO, task); // A direct call could recurse without end.
            }
        }));
    }

    @Override
    public void end(GrpcStatus status) {
        stream.run(() -> finish(status));
    }

    @Override
    public void reset(int errorCode) {
        stream.run(() -> {
            ended = true;
            stream.reset(errorCode);
        });
    }

    @Override
    public void stall() {
        stream.run(() -> stalled = true);
    }

    @Override
    public ServerStream stream() {
        return stream;
    }

    @Override
    public void data(byte[] bytes) {
        GrpcListener receiver = listener;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            while (!ended && receiver != null) {
                Optional<byte[]> message = messages.next(in);
                if (message.isEmpty()) {
                    return;
                }
                receiver.message(message.get());
            }
        } catch (CallException malformed) {
            fail(malformed.status());
        }
    }

    @Override
    public void endInput() {
        GrpcListener receiver = listener;
        if (ended || receiver == null) {
            return;
        }
        if (messages.isWithinMessage()) {
            fail(new GrpcStatus(INTERNAL, "unexpected EOF"));
        } else {
            receiver.halfClosed();
        }
    }

    @Override
    public void cancelled() {
        GrpcListener receiver = listener;
        if (!ended && receiver != null) {
            ended = true;
            receiver.cancelled();
        }
    }

    private boolean hasMuchToSend() {
        return unsent.get() > CONGESTED;
    }

    private boolean isGzip() {
        return encoding.equals(Gzip.NAME);
    }

    private void expire() {
        EtcdVersion release = stream.port().release();
        if (ended || stalled) {
            return;
        }
        if (release != EtcdVersion.V3_4 && !stream.port().hasTls()) {
            stream.reset(ErrorCode.CANCEL);
            cancelled();
        } else {
            int code = release == EtcdVersion.V3_4 ? UNKNOWN : DEADLINE_EXCEEDED;
            fail(new GrpcStatus(code, "context deadline exceeded"));
        }
    }

    /** Ends a call that the handler has not ended. */
    private void fail(GrpcStatus status) {
        GrpcListener receiver = listener;
        finish(status);
        if (receiver != null) {
            receiver.cancelled();
        }
    }

    private void finish(GrpcStatus status) {
        if (ended || stalled) {
            return;
        }
        ended = true;
        boolean hasTls = stream.port().hasTls();
        if (hasTls) {
            sendHead();
        }
        stream.end(hasHead ? Blocks.trailers(hasTls, status) : Blocks.onlyTrailers(200, status));
    }

    private void sendHead() {
        if (!hasHead) {
            hasHead = true;
            stream.sendHeaders(Blocks.head(stream.port().hasTls(), isGzip()));
        }
    }

    private void sent(int bytes) {
        unsent.addAndGet(-bytes);
        while (!whenReady.isEmpty() && !hasMuchToSend() && !ended) {
            whenReady.remove().run();
        }
    }
}
