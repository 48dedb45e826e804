package dev.pinwheel.etcd.embedded.wire.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FrameParserTest {
    private static final int MAX_PAYLOAD = 100;
    private static final int MAX_HEADERS = 300;

    /**
     * Feeds the bytes to the parser in chunks of the given size, and formats each frame as "type flags stream payload
     * padding".
     */
    private static List<String> parse(String hex, int portion) throws Http2Exception {
        FrameParser parser = new FrameParser(MAX_PAYLOAD, MAX_HEADERS);
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        List<String> frames = new ArrayList<>();
        for (int i = 0; i < bytes.length; i += portion) {
            ByteBuffer in = ByteBuffer.wrap(bytes, i, Math.min(portion, bytes.length - i));
            for (Optional<Frame> next = parser.parse(in); next.isPresent(); next = parser.parse(in)) {
                Frame frame = next.get();
                frames.add(frame.type() + " " + frame.flags() + " " + frame.stream() + " "
                        + HexFormat.of().formatHex(frame.payload()) + " " + frame.padding());
            }
        }
        return frames;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10, 1_000})
    void portionsOfAnySize_giveTheSameFrames(int portion) throws Exception {
        String settings = "000000 04 00 00000000";
        String padded = "000005 00 09 00000003 02 abcd 0000";
        String withPriority = "000007 01 25 00000005 80000000ff 8286";
        String headers = "000002 01 01 00000007 8286";
        String continued = "000000 09 00 00000007  000001 09 04 00000007 84";
        assertThat(parse(settings + padded + withPriority + headers + continued + settings, portion))
                .containsExactly("4 0 0  0", "0 9 3 abcd 3", "1 37 5 8286 5", "1 5 7 828684 0", "4 0 0  0");
    }

    @ParameterizedTest
    @CsvSource({
        "too long, 6, 000065 00 00 00000001",
        "more padding than payload, 1, 000002 00 08 00000001 0200",
        "no padding length, 1, 000000 00 08 00000001",
        "PRIORITY of 4 bytes, 6, 000004 02 00 00000001 00000000",
        "RST_STREAM of 5 bytes, 6, 000005 03 00 00000001 0000000000",
        "SETTINGS of 5 bytes, 6, 000005 04 00 00000000 0000000000",
        "SETTINGS on a stream, 1, 000000 04 00 00000001",
        "PING of 7 bytes, 6, 000007 06 00 00000000 00000000000000",
        "DATA without a stream, 1, 000000 00 00 00000000",
        "CONTINUATION without HEADERS, 1, 000000 09 04 00000001",
        "another frame before CONTINUATION, 1, 000000 01 00 00000001 000000 00 00 00000001",
        "CONTINUATION of another stream, 1, 000000 01 00 00000001 000000 09 04 00000003"
    })
    void malformedFrame_endsTheConnection(String reason, int code, String hex) {
        assertThatThrownBy(() -> parse(hex, 1_000))
                .as(reason)
                .isInstanceOfSatisfying(
                        Http2Exception.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    @Test
    void headersWithoutEnd_areBounded_evenIfEmpty() {
        String empty = "000000 09 00 00000001";
        assertThatThrownBy(() -> parse("000000 01 00 00000001" + empty.repeat(40), 1_000))
                .isInstanceOfSatisfying(
                        Http2Exception.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.COMPRESSION_ERROR));
    }
}
