package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.transport.jdk.HeaderDecoder.Block;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the transport's HPACK decoder with the embedded server's. Both must decode the same fields and reject the
 * same blocks. A fuzz input is a series of header blocks, each prefixed with a length byte.
 */
class HeaderDecoderFuzzTest {

    static Stream<byte[]> inputs() {
        return Stream.of(
                        "06 884001610131 02 88be 02 88be 06 884001620132 03 88bebf 02 2088 02 88be",
                        "0b 4882640258 85aec3771a4b 02 bfbe 04 3f09 88be",
                        "0a 0803313030 1001610131 05 0f1001 7a 88")
                .map(hex -> HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @Test
    @Tag("slow")
    void changedBlocks_areReadAsByTheReference() {
        Random random = new Random(1);
        inputs().forEach(input -> {
            for (int i = 0; i < 1_000; i++) {
                byte[] changed = input.clone();
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
                fuzzHeaders(changed);
            }
        });
    }

    @MethodSource("inputs")
    @EnabledIfEnvironmentVariable(named = "JAZZER_FUZZ", matches = "1")
    @FuzzTest
    void fuzzHeaders(byte[] input) {
        HeaderDecoder decoder = new HeaderDecoder();
        HpackDecoder reference = new HpackDecoder(HeaderDecoder.MAX_LIST);
        int start = 0;
        while (start < input.length) {
            int end = Math.min(input.length, start + 1 + (input[start] & 0xff));
            byte[] block = Arrays.copyOfRange(input, start + 1, end);
            Optional<Block> expected = expected(reference, block);
            try {
                assertThat(Optional.of(decoder.decode(ByteBuffer.wrap(block)))).isEqualTo(expected);
            } catch (Http2Exception refused) {
                assertThat(expected).as(refused.getMessage()).isEmpty();
                assertThat(refused.getMessage()).hasSizeLessThan(300).doesNotContain("\n", "\r");
                return;
            }
            start = end;
        }
    }

    private static Optional<Block> expected(HpackDecoder reference, byte[] block) {
        try {
            List<Header> fields = reference.decode(block);
            boolean hasStatus = !fields.isEmpty()
                    && fields.get(0).name().equals(":status")
                    && fields.get(0).value().matches("[1-9][0-9][0-9]");
            List<Headers.Field> others = fields.stream()
                    .skip(hasStatus ? 1 : 0)
                    .map(field -> new Headers.Field(field.name(), field.value()))
                    .toList();
            return Optional.of(
                    new Block(hasStatus ? Integer.parseInt(fields.get(0).value()) : 0, new Headers(others)));
        } catch (dev.pinwheel.etcd.embedded.wire.http2.Http2Exception | IllegalArgumentException refused) {
            return Optional.empty();
        }
    }
}
