package dev.pinwheel.etcd.internal.v3;

import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.v3.wire.GrpcMessageReader;
import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the first messages of a response that has many, and cancels the rest. That makes a stream an ordinary call,
 * with failover, logins and a deadline, and leaves nothing open while the application works on the result.
 *
 * @param enoughBytes the call ends with the message that reaches this size
 * @param maxBytes the call ends here even inside of a message, which is dropped
 * @param until the call ends with the first data after this time, in the same way
 */
public record GrpcPieces(int enoughBytes, int maxBytes, Optional<Deadline> until) {

    /** Reads the whole messages that have arrived. */
    @FunctionalInterface
    public interface MessagesReader<T> {
        /** Reads messages without gRPC's prefix. */
        T read(List<byte[]> messages, Response response) throws MalformedMessageException;
    }

    /** Returns the call for a request that may be repeated. */
    public <T> ApiCall<T> call(Request request, MessagesReader<T> reader) {
        return new ApiCall<>(request.cutOff(Progress::new), (sent, response) -> read(sent, response, reader));
    }

    private static <T> T read(Request request, Response response, MessagesReader<T> reader)
            throws UnreadableResponseException {
        Optional<GrpcStatus> status = GrpcStatus.of(response); // Empty if the client has ended the response.
        if (status.isPresent() && !status.get().isSuccess()) {
            throw Refusals.of(request, response, status.get());
        }
        try {
            return reader.read(
                    new GrpcMessageReader(Integer.MAX_VALUE).read(ByteBuffer.wrap(response.body())), response);
        } catch (MalformedMessageException malformed) {
            throw new UnreadableResponseException("a message that is not etcd's: " + malformed.getMessage(), malformed);
        }
    }

    /** Follows the prefixes of the messages. A member has computed a message that it sends, so it is worth reading. */
    private final class Progress implements Predicate<ByteBuffer> {
        private long received;
        private long inWholeMessages;
        private int length;
        private int prefixBytes;

        @Override
        public boolean test(ByteBuffer part) {
            while (part.hasRemaining()) {
                if (prefixBytes < GrpcCalls.PREFIX_LENGTH) {
                    length = length << Byte.SIZE | (part.get() & 0xff); // The flag is shifted out.
                    prefixBytes++;
                    received++;
                } else {
                    int skipped = (int) Math.min(part.remaining(), missing());
                    part.position(part.position() + skipped);
                    received += skipped;
                }
                if (prefixBytes == GrpcCalls.PREFIX_LENGTH && missing() == 0) {
                    inWholeMessages = received;
                    prefixBytes = 0;
                }
            }
            return inWholeMessages >= enoughBytes
                    || received >= maxBytes
                    || until.filter(time -> time.left().isZero()).isPresent();
        }

        private long missing() {
            return inWholeMessages + GrpcCalls.PREFIX_LENGTH + Integer.toUnsignedLong(length) - received;
        }
    }
}
