package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a stream yields the same messages however it is chunked, and that splitting a watch response loses no
 * events. The first byte of each fuzz input selects the chunk size.
 */
class GrpcFramingFuzzTest {
    private static final int LIMIT = 100;
    private static final int PREFIX = GrpcMessageReader.PREFIX_LENGTH;

    /** The messages that were read before any error. {@code isWhole} is true if there was no error. */
    private record Read(List<ByteBuffer> messages, boolean isWhole) {}

    static Stream<byte[]> inputs() {
        return IntStream.range(1, 20).mapToObj(changes -> {
            ProtoWriter response = new ProtoWriter()
                    .message(1, new ProtoWriter().number(3, 99))
                    .number(2, 7);
            for (int i = 1; i <= changes; i++) {
                response.message(
                        11,
                        new ProtoWriter()
                                .message(2, new ProtoWriter().text(1, "a%41").number(3, i)));
            }
            ByteArrayOutputStream input = new ByteArrayOutputStream();
            input.write(changes);
            input.writeBytes(response.toGrpcMessage());
            input.writeBytes(response.toGrpcMessage());
            return input.toByteArray();
        });
    }

    @Test
    void changedStreams_keepTheirMessages() {
        Random random = new Random(1);
        inputs().forEach(input -> {
            for (int i = 0; i < 100; i++) {
                byte[] changed = input.clone();
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
                fuzzFraming(changed);
            }
        });
    }

    @MethodSource("inputs")
    @EnabledIfEnvironmentVariable(named = "JAZZER_FUZZ", matches = "1")
    @FuzzTest
    void fuzzFraming(byte[] input) {
        if (input.length == 0) {
            return;
        }
        int chunk = 1 + (input[0] & 0xff);
        byte[] stream = Arrays.copyOfRange(input, 1, input.length);

        Read expected = cut(stream, LIMIT);
        Read read = read(new GrpcMessageReader(LIMIT), stream, chunk);
        assertThat(read.isWhole()).isEqualTo(expected.isWhole());
        // After an error, compare only a prefix, because the reader also drops earlier messages from the same chunk.
        int count = (read.isWhole() ? expected : read).messages().size();
        assertThat(read.messages()).isEqualTo(expected.messages().subList(0, count));

        Read parts = read(GrpcMessageReader.ofWatches(LIMIT), stream, chunk);
        parts.messages().forEach(part -> assertThat(part.remaining()).isLessThanOrEqualTo(LIMIT + 4));
        if (parts.isWhole()) {
            Read whole = cut(stream, Integer.MAX_VALUE);
            assertThat(whole.isWhole()).isTrue();
            Optional<List<WatchedChange>> all = changes(whole);
            changes(parts).ifPresent(changes -> assertThat(all).contains(changes));
        }
    }

    private static Read cut(byte[] stream, int limit) {
        List<ByteBuffer> messages = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(stream);
        while (rest.hasRemaining()) {
            int length = rest.remaining() >= PREFIX && rest.get() == 0 ? rest.getInt() : -1;
            if (length < 0 || length > Math.min(limit, rest.remaining())) {
                return new Read(messages, false);
            }
            messages.add(rest.slice(rest.position(), length));
            rest.position(rest.position() + length);
        }
        return new Read(messages, true);
    }

    private static Read read(GrpcMessageReader reader, byte[] stream, int chunk) {
        List<ByteBuffer> messages = new ArrayList<>();
        try {
            for (int start = 0; start < stream.length; start += chunk) {
                reader.read(ByteBuffer.wrap(stream, start, Math.min(chunk, stream.length - start)))
                        .forEach(message -> messages.add(ByteBuffer.wrap(message)));
            }
            GrpcMessageReaderTest.requireEnd(reader);
            return new Read(messages, true);
        } catch (MalformedMessageException refused) {
            return new Read(messages, false);
        }
    }

    private static Optional<List<WatchedChange>> changes(Read read) {
        List<WatchedChange> changes = new ArrayList<>();
        try {
            for (ByteBuffer message : read.messages()) {
                byte[] bytes = new byte[message.remaining()];
                message.get(0, bytes);
                WatchResponse response = WatchResponse.read(bytes);
                if (response.isTooLarge()) {
                    return Optional.empty();
                }
                changes.addAll(response.changes().read(Namespace.NONE, KeyRange.all()));
            }
            return Optional.of(changes);
        } catch (MalformedMessageException refused) {
            return Optional.empty();
        }
    }
}
