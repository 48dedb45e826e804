package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcMessageReaderTest {
    private static final int LIMIT = 100_000;

    @Test
    void read_streamSplitAtAnyTwoOffsets_yieldsTheSameMessages() throws MalformedMessageException {
        List<byte[]> messages = List.of(message(3), message(0), message(20), message(1));
        byte[] stream = stream(messages);

        for (int first = 0; first <= stream.length; first++) {
            for (int second = first; second <= stream.length; second++) {
                GrpcMessageReader reader = new GrpcMessageReader(LIMIT);
                List<byte[]> read = new ArrayList<>(reader.read(ByteBuffer.wrap(stream, 0, first)));
                read.addAll(reader.read(ByteBuffer.wrap(stream, first, second - first)));
                read.addAll(reader.read(ByteBuffer.wrap(stream, second, stream.length - second)));
                requireEnd(reader);
                assertThat(read).as("cut at %d and %d", first, second).containsExactlyElementsOf(messages);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 16_384, 50_000, 200_000})
    void read_largeMessage_isWhole(int chunkSize) throws MalformedMessageException {
        List<byte[]> messages = List.of(message(LIMIT), message(40_000));
        byte[] stream = stream(messages);
        GrpcMessageReader reader = new GrpcMessageReader(LIMIT);

        List<byte[]> read = new ArrayList<>();
        for (int from = 0; from < stream.length; from += chunkSize) {
            read.addAll(reader.read(ByteBuffer.wrap(stream, from, Math.min(chunkSize, stream.length - from))));
        }

        assertThat(read).containsExactlyElementsOf(messages);
    }

    @Test
    void read_cutMessage_waitsForTheRest() throws MalformedMessageException {
        byte[] stream = stream(List.of(message(2)));
        for (int length = 0; length <= stream.length; length++) {
            GrpcMessageReader reader = new GrpcMessageReader(LIMIT);
            reader.read(ByteBuffer.wrap(stream, 0, length));
            if (length == 0 || length == stream.length) {
                assertThatCode(() -> requireEnd(reader)).doesNotThrowAnyException();
            } else {
                assertThatThrownBy(() -> requireEnd(reader)).isInstanceOf(MalformedMessageException.class);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0, compressed", "60, 0, not a gRPC message", "0, 100001, limit of 100000", "0, -1, 4294967295 bytes"
    })
    void read_unusablePrefix_saysWhatIsWrong(byte flag, int length, String reason) {
        ByteBuffer prefix = ByteBuffer.allocate(5).put(flag).putInt(length).flip();
        assertThatThrownBy(() -> new GrpcMessageReader(LIMIT).read(prefix))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(reason);
    }

    /** Fails unless the reader is at a message boundary, by checking that it reads one more message correctly. */
    static void requireEnd(GrpcMessageReader reader) throws MalformedMessageException {
        byte[] next = message(16);
        List<byte[]> read = reader.read(ByteBuffer.wrap(stream(List.of(next))));
        if (read.size() != 1 || !Arrays.equals(read.get(0), next)) {
            throw new MalformedMessageException("the response ends inside of a message");
        }
    }

    private static byte[] message(int length) {
        byte[] message = new byte[length];
        new Random(length).nextBytes(message);
        return message;
    }

    private static byte[] stream(List<byte[]> messages) {
        int length =
                messages.stream().flatMapToInt(m -> IntStream.of(5 + m.length)).sum();
        ByteBuffer stream = ByteBuffer.allocate(length);
        messages.forEach(m -> stream.put((byte) 0).putInt(m.length).put(m));
        return stream.array();
    }
}
