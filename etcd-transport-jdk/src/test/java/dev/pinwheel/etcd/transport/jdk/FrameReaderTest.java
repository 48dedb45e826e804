package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pinwheel.etcd.testing.Sampled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Sampled.TAG)
class FrameReaderTest {
    private static final int INPUT = 64 * 1024;

    /** Records each callback as a string. */
    private static final class Recorder implements FrameReader.Handler {
        final List<String> calls = new ArrayList<>();

        private static String hex(ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.get(bytes);
            return HexFormat.of().formatHex(bytes);
        }

        @Override
        public void data(int stream, ByteBuffer content, int windowBytes, boolean isLast) {
            calls.add("data " + stream + " " + hex(content) + " " + windowBytes + " " + isLast);
        }

        @Override
        public void headers(int stream, ByteBuffer block, boolean isLast) {
            calls.add("headers " + stream + " " + hex(block) + " " + isLast);
        }

        @Override
        public void reset(int stream, int code) {
            calls.add("reset " + stream + " " + code);
        }

        @Override
        public void setting(int name, long value) {
            calls.add("setting " + name + " " + value);
        }

        @Override
        public void settingsEnd() {
            calls.add("settings");
        }

        @Override
        public void ping(long payload) {
            calls.add("ping " + payload);
        }

        @Override
        public void goAway(int lastStream, int code, String details) {
            calls.add("goaway " + lastStream + " " + code);
        }

        @Override
        public void windowUpdate(int stream, int bytes) {
            calls.add("window " + stream + " " + bytes);
        }
    }

    private static List<String> read(byte[] bytes, int portion) throws Http2Exception {
        Recorder recorder = new Recorder();
        FrameReader reader = new FrameReader(recorder);
        ByteBuffer in = ByteBuffer.allocate(INPUT);
        for (int from = 0; from < bytes.length; from += portion) {
            in.put(bytes, from, Math.min(portion, bytes.length - from));
            in.flip();
            reader.read(in);
            in.compact();
        }
        return recorder.calls;
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @Test
    void frames_areTheSameInPortionsOfAnySize() throws Http2Exception {
        byte[] frames = bytes(
                "00000c 04 00 00000000 0003ffffffff 000400100000" // SETTINGS
                        + "000000 04 01 00000000" // SETTINGS ACK
                        + "000008 06 00 00000000 0000000000000007" // PING
                        + "000008 01 2c 00000003 01 0000000000 88 00" // HEADERS with padding and priority
                        + "000001 01 01 00000005 88" // HEADERS
                        + "000001 09 00 00000005 89 000001 09 04 00000005 8a" // Two CONTINUATION frames
                        + "000005 00 09 00000003 02 6162 0000" // DATA with padding
                        + "000004 03 00 00000005 00000008" // RST_STREAM
                        + "000004 08 00 00000000 0000ffff" // WINDOW_UPDATE
                        + "000005 02 00 00000003 0000000000" // PRIORITY, which is ignored
                        + "000001 77 00 00000003 00" // An unknown type.
                        + "000009 07 00 00000000 00000005 00000000 21"); // GOAWAY
        List<String> expected = List.of(
                "setting 3 4294967295",
                "setting 4 1048576",
                "settings",
                "ping 7",
                "headers 3 88 false",
                "headers 5 88898a true",
                "data 3 6162 5 true",
                "reset 5 8",
                "window 0 65535",
                "goaway 5 0");
        for (int portion = 1; portion <= frames.length; portion++) {
            assertThat(read(frames, portion)).as("portions of %s", portion).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "004001 00 00 00000001, frame of 16385 bytes",
        "485454 50 2f 312e3120, responded with HTTP/1",
        "000001 00 00 00000000 61, 'type 0, length 1, stream 0'",
        "000001 00 08 00000001 01, padding exceeds the payload",
        "000000 00 08 00000001, padding exceeds the payload",
        "000001 01 24 00000001 88, 'type 1, length 1,'",
        "000000 09 04 00000001, unexpected HTTP/2 frame",
        "000001 01 00 00000001 88 000000 09 04 00000003, unexpected HTTP/2 frame",
        "000001 01 00 00000001 88 000001 00 00 00000001 61, unexpected HTTP/2 frame",
        "000003 03 00 00000001 000000, 'type 3, length 3,'",
        "000004 03 00 00000000 00000000, stream 0",
        "000005 04 00 00000000 0000000000, 'type 4, length 5,'",
        "000006 04 01 00000000 000000000000, 'type 4, length 6,'",
        "000001 06 00 00000000 00, 'type 6, length 1,'",
        "000004 07 00 00000000 00000000, 'type 7, length 4,'",
        "000003 08 00 00000000 000000, 'type 8, length 3,'",
        "000004 05 04 00000001 00000002, server push"
    })
    void malformedFrame_isRefused(String hex, String reason) {
        assertThatExceptionOfType(Http2Exception.class)
                .isThrownBy(() -> read(bytes(hex), INPUT))
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"0, 30947", "16384, 17"})
    void endlessHeaders_areRefused_evenIfEmpty(int size, int maxFrames) throws Http2Exception {
        FrameReader reader = new FrameReader(new Recorder());
        reader.read(ByteBuffer.wrap(bytes("000001 01 00 00000001 88")));
        byte[] more = new byte[Frames.HEAD + size];
        ByteBuffer.wrap(more)
                .putInt(size << 8 | Frames.CONTINUATION)
                .put((byte) 0)
                .putInt(1);
        assertThatExceptionOfType(Http2Exception.class)
                .isThrownBy(() -> {
                    for (int i = 0; i < maxFrames; i++) {
                        reader.read(ByteBuffer.wrap(more));
                    }
                })
                .withMessageContaining("header block exceeds 278528 bytes");
    }

    @Provide
    Arbitrary<byte[]> almostFrames() {
        Arbitrary<byte[]> frame = Combinators.combine(
                        Arbitraries.integers().between(0, 12),
                        Arbitraries.integers().between(0, 10),
                        Arbitraries.bytes(),
                        Arbitraries.integers().between(0, 5),
                        Arbitraries.bytes().array(byte[].class).ofMaxSize(12))
                .as((length, type, flags, stream, payload) -> ByteBuffer.allocate(Frames.HEAD + payload.length)
                        .putInt((stream == 0 ? length : payload.length) << 8 | type)
                        .put(flags)
                        .putInt(stream)
                        .put(payload)
                        .array());
        return frame.list().ofMaxSize(8).map(frames -> {
            ByteBuffer all = ByteBuffer.allocate(
                    frames.stream().mapToInt(next -> next.length).sum());
            frames.forEach(all::put);
            return all.array();
        });
    }

    @Property(tries = 3_000)
    void randomFrames_areReadOrRefused(@ForAll("almostFrames") byte[] bytes) {
        List<String> whole = outcome(bytes, INPUT);
        assertThat(outcome(bytes, 1)).isEqualTo(whole);
    }

    private static List<String> outcome(byte[] bytes, int portion) {
        try {
            return read(bytes, portion);
        } catch (Http2Exception refused) {
            return List.of(String.valueOf(refused.getMessage()));
        }
    }
}
