package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.HpackEncoder;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.testing.Sampled;
import dev.pinwheel.etcd.transport.jdk.HeaderDecoder.Block;
import java.nio.ByteBuffer;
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
class HeaderDecoderTest {

    private static Block decode(HeaderDecoder decoder, String hex) throws Http2Exception {
        return decoder.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))));
    }

    /** Uses the examples from RFC 7541, appendix C.6, but with the default table size. */
    @Test
    void responsesOfRfc_areDecoded() throws Http2Exception {
        HeaderDecoder decoder = new HeaderDecoder();
        String date = "Mon, 21 Oct 2013 20:13:21 GMT";
        Headers fields = Headers.of("cache-control", "private", "date", date, "location", "https://www.example.com");
        assertThat(decode(
                        decoder,
                        "4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81 66e0 82a6"
                                + "2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae 82ae 43d3"))
                .isEqualTo(new Block(302, fields));
        assertThat(decode(decoder, "4883 640e ffc1 c0bf")).isEqualTo(new Block(307, fields));
    }

    @Test
    void repeatedBlock_followsTheTable() throws Http2Exception {
        HeaderDecoder decoder = new HeaderDecoder();
        decode(decoder, "88 40 01 61 01 31"); // Adds "a: 1" to the dynamic table.
        assertThat(decode(decoder, "88 be")).isEqualTo(new Block(200, Headers.of("a", "1")));
        assertThat(decode(decoder, "88 be")).isEqualTo(new Block(200, Headers.of("a", "1")));
        decode(decoder, "88 40 01 62 01 32"); // Adds "b: 2", which takes over the index of "a: 1".
        assertThat(decode(decoder, "88 be")).isEqualTo(new Block(200, Headers.of("b", "2")));
        decode(decoder, "20 88"); // Empties the table.
        assertThatExceptionOfType(Http2Exception.class).isThrownBy(() -> decode(decoder, "88 be"));
    }

    @ParameterizedTest
    @CsvSource({
        "80, invalid HPACK table index",
        "be, invalid HPACK table index",
        "ff ff ff ff ff 0f, exceeds 28 bits",
        "3f e2 1f, maximum of 4096",
        "88 00 01, truncated header block",
        "88 00 01 61 05 31, truncated header block",
        "88 00 01 61 81 00, invalid padding",
        "88 00 01 61 84 ff ff ff ff, EOS symbol",
        "82, pseudo-header",
        "00 01 61 01 31 88, pseudo-header",
        "48 02 39 39, three-digit",
        "88 00 01 20 01 31, malformed header",
        "88 00 01 61 01 0a, malformed header"
    })
    void malformedBlock_isRefused(String hex, String reason) {
        assertThatExceptionOfType(Http2Exception.class)
                .isThrownBy(() -> decode(new HeaderDecoder(), hex))
                .withMessageContaining(reason);
    }

    @Test
    void messageAboutHeader_isOneShortLine() {
        assertThatExceptionOfType(Http2Exception.class)
                .isThrownBy(() -> decode(new HeaderDecoder(), "88 00 7f a1 1e" + "0a".repeat(4_000) + "01 31"))
                .satisfies(refused ->
                        assertThat(refused.getMessage()).hasSizeLessThan(300).doesNotContain("\n"));
    }

    /** An HPACK bomb: each one-byte index expands to a 4,000-byte field. */
    @Test
    void smallBlockWithLargeFields_isRefused() throws Http2Exception {
        HeaderDecoder decoder = new HeaderDecoder();
        decode(decoder, "88 40 01 61 7f a1 1e" + "61".repeat(4_000));
        assertThat(decode(decoder, "88" + "be".repeat(60)).headers().fields()).hasSize(60);
        assertThatExceptionOfType(Http2Exception.class)
                .isThrownBy(() -> decode(decoder, "88" + "be".repeat(100)))
                .withMessageContaining("headers exceed");
    }

    @Provide
    Arbitrary<List<Header>> fields() {
        Arbitrary<String> names = Arbitraries.of("content-type", "grpc-status", "date", "x", "etag");
        Arbitrary<String> values = Arbitraries.strings().withCharRange(' ', '~').ofMaxLength(300);
        return Combinators.combine(names, values).as(Header::new).list().ofMaxSize(9);
    }

    @Property(tries = 200)
    void encodedFields_areDecoded(@ForAll("fields") List<Header> fields) throws Http2Exception {
        Headers expected = new Headers(fields.stream()
                .map(field -> new Headers.Field(field.name(), field.value()))
                .toList());
        assertThat(new HeaderDecoder().decode(ByteBuffer.wrap(HpackEncoder.encode(fields))))
                .isEqualTo(new Block(0, expected));
    }

    @Property(tries = 2_000)
    void randomBlock_isDecodedOrRefused(@ForAll byte[] block) {
        try {
            assertThat(new HeaderDecoder().decode(ByteBuffer.wrap(block)).headers())
                    .isNotNull();
        } catch (Http2Exception refused) {
            assertThat(refused).hasMessageNotContaining("null");
        }
    }
}
