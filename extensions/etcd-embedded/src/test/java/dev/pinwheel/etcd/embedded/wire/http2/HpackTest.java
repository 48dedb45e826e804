package dev.pinwheel.etcd.embedded.wire.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.request.Header;
import java.net.ProtocolException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HpackTest {

    private static String decode(HpackDecoder decoder, String hex) throws ProtocolException {
        return decoder.decode(HexFormat.of().parseHex(hex.replace(" ", ""))).stream()
                .map(field -> field.name() + "=" + field.value())
                .collect(Collectors.joining(" "));
    }

    /** Decodes the example requests from RFC 7541, appendix C.4, which use Huffman coding and the dynamic table. */
    @Test
    void requestsOfRfc_areDecoded() throws Exception {
        HpackDecoder decoder = new HpackDecoder();
        assertThat(decode(decoder, "8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff"))
                .isEqualTo(":method=GET :scheme=http :path=/ :authority=www.example.com");
        assertThat(decode(decoder, "8286 84be 5886 a8eb 1064 9cbf"))
                .isEqualTo(":method=GET :scheme=http :path=/ :authority=www.example.com cache-control=no-cache");
        assertThat(decode(decoder, "8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf"))
                .isEqualTo(":method=GET :scheme=https :path=/index.html :authority=www.example.com"
                        + " custom-key=custom-value");
    }

    /**
     * Decodes the example responses from RFC 7541, appendix C.6, which force evictions from a 256-byte dynamic table.
     */
    @Test
    void responsesOfRfc_withSmallTable_areDecoded() throws Exception {
        HpackDecoder decoder = new HpackDecoder();
        String date = "date=Mon, 21 Oct 2013 20:13:21 GMT location=https://www.example.com";
        String tableOf256Bytes = "3fe1 01";
        assertThat(decode(
                        decoder,
                        tableOf256Bytes
                                + "4882 6402 5885 aec3 771a 4b61 96d0 7abe 9410 54d4 44a8 2005 9504 0b81"
                                + "66e0 82a6 2d1b ff6e 919d 29ad 1718 63c7 8f0b 97c8 e9ae 82ae 43d3"))
                .isEqualTo(":status=302 cache-control=private " + date);
        assertThat(decode(decoder, "4883 640e ffc1 c0bf")).isEqualTo(":status=307 cache-control=private " + date);
        assertThat(decode(
                        decoder,
                        "88c1 6196 d07a be94 1054 d444 a820 0595 040b 8166 e084 a62d 1bff c05a 839b"
                                + "d9ab 77ad 94e7 821d d7f2 e6c7 b335 dfdf cd5b 3960 d5af 2708 7f36 72c1 ab27"
                                + "0fb5 291f 9587 3160 65c0 03ed 4ee5 b106 3d50 07"))
                .isEqualTo(":status=200 cache-control=private date=Mon, 21 Oct 2013 20:13:22 GMT"
                        + " location=https://www.example.com content-encoding=gzip"
                        + " set-cookie=foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1");
        assertThatThrownBy(() -> decode(decoder, "c3"))
                .as("a field that was evicted")
                .isInstanceOf(ProtocolException.class);
    }

    @Property(tries = 300)
    void encodedFields_areDecoded(@ForAll("fields") List<Header> fields) throws Exception {
        assertThat(new HpackDecoder().decode(HpackEncoder.encode(fields))).isEqualTo(fields);
    }

    @Provide
    Arbitrary<List<Header>> fields() {
        Arbitrary<String> values =
                Arbitraries.strings().withCharRange('\0', '\u00ff').ofMaxLength(300);
        Arbitrary<Header> known = Arbitraries.of(StaticTable.FIELDS);
        Arbitrary<Header> renewed =
                Combinators.combine(known, values).as((field, value) -> new Header(field.name(), value));
        Arbitrary<Header> any = Combinators.combine(values, values).as(Header::new);
        return Arbitraries.oneOf(known, renewed, any).list().ofMaxSize(20);
    }

    @Property(tries = 1_000)
    void randomBlock_isDecodedOrRefused(@ForAll byte[] block) {
        try {
            assertThat(new HpackDecoder(1_000).decode(block)).hasSizeLessThan(1_000 / 32 + 1);
        } catch (Http2Exception refused) {
            assertThat(refused.code()).isEqualTo(ErrorCode.COMPRESSION_ERROR);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ends within a text, 418cf1e3",
        "ends within a number, ff",
        "unknown index, ff00",
        "index 0, 80",
        "number of more than 28 bits, ffffffffffff0f",
        "text of 250 MB, 007fffffff7f",
        "table of 4097 bytes, 3fe220",
        "padding of more than 7 bits, 00820fff00",
        "padding with a zero, 00811e00",
        "end of text within a text, 0084ffffffff00"
    })
    void malformedBlock_isRefused(String reason, String hex) {
        assertThatThrownBy(() -> decode(new HpackDecoder(), hex)).as(reason).isInstanceOf(Http2Exception.class);
    }

    @Test
    void smallBlockWithManyLargeFields_isRefused() throws Exception {
        byte[] field = HpackEncoder.encode(List.of(new Header("x", "y".repeat(3_000))));
        field[0] = 0x40; // Tells the decoder to add this field to its dynamic table.
        byte[] block = java.util.Arrays.copyOf(field, field.length + 10_000);
        java.util.Arrays.fill(block, field.length, block.length, (byte) 0xbe);

        assertThat(new HpackDecoder().decode(block)).hasSize(10_001);
        assertThatThrownBy(() -> new HpackDecoder(1 << 20).decode(block)).isInstanceOf(Http2Exception.class);
    }
}
