package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.engine.CallContext;
import dev.pinwheel.etcd.internal.engine.Connection;
import dev.pinwheel.etcd.internal.engine.MessageStream;
import dev.pinwheel.etcd.internal.engine.StreamTargets;
import dev.pinwheel.etcd.internal.protocol.AttemptResult;
import dev.pinwheel.etcd.internal.protocol.CallExceptions;
import dev.pinwheel.etcd.internal.protocol.CallFailure;
import dev.pinwheel.etcd.internal.protocol.CallResult;
import dev.pinwheel.etcd.internal.protocol.FailedAttempt;
import dev.pinwheel.etcd.internal.protocol.InternalFailure;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.NoCredentials;
import dev.pinwheel.etcd.internal.protocol.RefusedToken;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.v3.wire.GrpcMessageReader;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.OriginReader;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A long-lived gRPC stream with one member; see {@link GrpcStreams}. Has no queue: the listener gets each message on
 * the thread that has read it. Thread-safe.
 */
public final class GrpcStream {

    /** Receives the stream's messages and its end. Callbacks never overlap, and must not block. */
    public interface Listener {

        /** Delivers a message, without gRPC's prefix. */
        void received(byte[] message);

        /**
         * Called after each chunk of the response body, once all messages completed by that chunk have been delivered.
         */
        default void partRead() {}

        /** The stream has ended, and all messages were delivered. Not called after {@link GrpcStream#close}. */
        void ended(End end);
    }

    /**
     * How a stream ended.
     *
     * @param exception creates the exception for a caller that cannot continue without the stream
     */
    public record End(Kind kind, Supplier<RuntimeException> exception) {

        /** Why the stream ended, which determines whether opening another one can help. */
        public enum Kind {
            /** The member has completed its response. */
            COMPLETED,
            /**
             * The member stopped, is partitioned, or rejected a token that has since been replaced. A new stream may
             * work.
             */
            LOST,
            /** The response is not a valid etcd response. Another endpoint may work. */
            INVALID,
            /** etcd rejected the request, as any member would, or the client hit an internal error. */
            REFUSED
        }
    }

    private final StreamTargets targets;
    private final GrpcMessageReader reader;
    private final Listener listener;
    private final MessageStream stream;
    private volatile boolean isFinished;
    private volatile boolean isClosed;

    /** Opens a stream. No message arrives before {@link #fetch}. */
    GrpcStream(
            CallContext context, Connection connection, Request request, GrpcMessageReader reader, Listener listener) {
        this.targets = context.streamTargets();
        this.reader = reader;
        this.listener = listener;
        this.stream = new MessageStream(context, connection, request, new Parts());
        stream.open();
    }

    /** Returns the stream's target, which is one of {@link GrpcStreams#endpoints()}. */
    public URI endpoint() {
        return stream.target();
    }

    /** Returns the connection that carries the stream. */
    public Connection connection() {
        return stream.connection();
    }

    /** Sends a message, which begins with gRPC's prefix. Does not block. Does nothing after the end. */
    public void send(byte[] message) {
        stream.send(message);
    }

    /**
     * Half-closes the stream once the listener has everything it needs. {@link Listener#ended} is still called, however
     * the stream ends.
     */
    public void finish() {
        isFinished = true;
        stream.finish();
    }

    /** Fetches more parts of the response; see {@link MessageStream#fetch}. */
    public void fetch(long parts) {
        stream.fetch(parts);
    }

    /** Closes the stream. A listener callback that is already running may finish, but no new one starts. */
    public void close() {
        isClosed = true;
        stream.close();
    }

    /**
     * Classifies an error that arrived inside a message and left the stream open. If etcd rejected the auth token, logs
     * in again first.
     *
     * @param refusal etcd's error message
     * @param subject describes the rejected operation in the exception
     * @param then receives the result, which is {@code LOST} if the request may succeed on another stream
     */
    public void explain(String refusal, Object subject, Consumer<End> then) {
        GrpcStatus status = GrpcStatus.ofRefusal(refusal);
        switch (ErrorMeaning.of(status)) {
            case TOKEN_REFUSED -> renewToken(subject, status, false, then);
            case RIGHTS_CHANGED -> renewToken(subject, status, true, then);
            case REFUSED -> then.accept(refused(subject, status));
            case NOT_PROCESSED, UNFINISHED ->
                then.accept(new End(End.Kind.LOST, refused(subject, status).exception()));
        }
    }

    /** Marks the endpoint as failed after a malformed message, and returns the corresponding {@link End}. */
    public End invalid(MalformedMessageException malformed) {
        reportFailedTarget();
        InvalidResponse response = new InvalidResponse(
                stream.endpoint(), 0, "a malformed etcd message: " + malformed.getMessage(), "", false, malformed);
        return new End(End.Kind.INVALID, () -> stream.exception(response));
    }

    private void reportFailedTarget() {
        if (!connection().isLane()) {
            targets.failed(endpoint());
        }
    }

    private void reportWorkingTarget() {
        if (!connection().isLane()) {
            targets.served(endpoint());
        }
    }

    private void end(End how) {
        if (!isClosed) {
            isClosed = true;
            listener.ended(how);
        }
    }

    private End refused(Object subject, GrpcStatus status) {
        return new End(End.Kind.REFUSED, () -> Refusals.of(subject, stream.endpoint(), status));
    }

    private End afterFailedLogin(CallResult failure) {
        End.Kind kind = failure instanceof NoCredentials ? End.Kind.LOST : End.Kind.REFUSED;
        return new End(kind, () -> CallExceptions.of(stream.request(), failure));
    }

    private void renewToken(Object subject, GrpcStatus status, boolean isOutdated, Consumer<End> then) {
        if (stream.hasRenewableToken()) {
            stream.renewToken(failure -> then.accept(failure.filter(result -> !(result instanceof CallFailure))
                    .map(this::afterFailedLogin)
                    .orElseGet(() ->
                            new End(End.Kind.LOST, refused(subject, status).exception()))));
        } else {
            End refused = refused(subject, status);
            then.accept(isOutdated ? new End(End.Kind.LOST, refused.exception()) : refused);
        }
    }

    /** Reassembles gRPC messages from the response chunks, and passes them to the listener. */
    private final class Parts implements MessageStream.Listener {
        @Override
        public boolean received(ByteBuffer part) {
            try {
                for (byte[] message : reader.read(part)) {
                    if (!stream.accepts(OriginReader.read(message, 0))) {
                        return true;
                    }
                    if (!isClosed) {
                        reportWorkingTarget();
                        listener.received(message);
                    }
                }
                if (!isClosed) {
                    listener.partRead();
                }
            } catch (MalformedMessageException malformed) {
                end(invalid(malformed));
                stream.close();
            }
            return true;
        }

        @Override
        public void ended(MessageStream ended, AttemptResult result) {
            switch (result) {
                case RefusedToken refused ->
                    renewToken(
                            stream.request(), statusOf(refused.response()), refused.isOutdated(), GrpcStream.this::end);
                case Response response -> {
                    GrpcStatus status = statusOf(response);
                    end(
                            status.isSuccess()
                                    ? new End(End.Kind.COMPLETED, () -> completed(response))
                                    : refused(stream.request(), status));
                }
                case InternalFailure _ -> end(new End(End.Kind.REFUSED, () -> stream.exception(result)));
                case InvalidResponse _, FailedAttempt _ -> {
                    if (!isFinished) {
                        reportFailedTarget();
                    }
                    End.Kind kind = result instanceof InvalidResponse ? End.Kind.INVALID : End.Kind.LOST;
                    end(new End(kind, () -> stream.exception(result)));
                }
            }
        }

        private GrpcStatus statusOf(Response response) {
            return GrpcStatus.of(response).orElseThrow(); // V3Protocol only accepts responses with a status.
        }

        private RuntimeException completed(Response response) {
            return stream.exception(InvalidResponse.of(response, "an unexpected end of stream", null));
        }
    }
}
