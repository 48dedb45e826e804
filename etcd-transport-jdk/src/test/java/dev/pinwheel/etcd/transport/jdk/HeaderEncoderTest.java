package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.testing.Sampled;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Sampled.TAG)
class HeaderEncoderTest {
    private static final URI URI_OF_PUT = URI.create("http://localhost:2379/etcdserverpb.KV/Put");

    private static HttpRequest request(Headers headers) {
        return HttpRequest.builder("POST", URI_OF_PUT).headers(headers).build();
    }

    private static byte[] encode(HeaderEncoder encoder, HttpRequest request) {
        FrameBuffer out = new FrameBuffer();
        encoder.encode(request, out);
        ByteBuffer content = out.content();
        byte[] block = new byte[content.remaining()];
        content.get(block);
        return block;
    }

    private static List<Header> expected(Headers headers) {
        List<Header> fields = new ArrayList<>(List.of(
                new Header(":method", "POST"),
                new Header(":scheme", "http"),
                new Header(":authority", "localhost:2379"),
                new Header(":path", "/etcdserverpb.KV/Put")));
        headers.fields().forEach(field -> fields.add(new Header(field.name(), field.value())));
        return fields;
    }

    @Provide
    Arbitrary<List<Headers>> requests() {
        Arbitrary<String> names = Arbitraries.of("te", "authorization", "token", "grpc-timeout", "x", "user-agent");
        Arbitrary<String> values = Arbitraries.strings()
                .withCharRange('a', 'e')
                .ofMinLength(1)
                .ofMaxLength(2)
                .flatMap(text -> Arbitraries.of(text, text.repeat(400)));
        return Combinators.combine(names, values)
                .as(Headers.Field::new)
                .list()
                .ofMaxSize(6)
                .map(Headers::new)
                .list()
                .ofMaxSize(7);
    }

    /** Encodes a series of requests as if on one connection, and sometimes resizes the HPACK table between them. */
    @Property(tries = 300)
    void requests_areReadByAnotherDecoder(@ForAll("requests") List<Headers> requests, @ForAll boolean isTableChanged)
            throws Exception {
        HeaderEncoder encoder = new HeaderEncoder(false);
        HpackDecoder decoder = new HpackDecoder();
        for (int i = 0; i < requests.size(); i++) {
            if (isTableChanged && i % 3 == 1) {
                encoder.limit(i % 2 == 0 ? 4_096 : 100);
            }
            Headers headers = requests.get(i);
            assertThat(decoder.decode(encode(encoder, request(headers)))).isEqualTo(expected(headers));
        }
    }

    @Test
    void secondRequest_takesOneByteForEachField() {
        HeaderEncoder encoder = new HeaderEncoder(true);
        HttpRequest request = request(Headers.of("Content-Type", "application/grpc", "TE", "trailers"));
        assertThat(encode(encoder, request)).hasSizeGreaterThan(60);
        assertThat(encode(encoder, request)).hasSize(6);
    }

    @Test
    void hostWithTheNameOfHeader_isNotMistakenForIt() throws Exception {
        HeaderEncoder encoder = new HeaderEncoder(false);
        HttpRequest request = HttpRequest.builder("POST", URI.create("http://token/"))
                .headers(Headers.of("token", "secret"))
                .build();
        assertThat(new HpackDecoder().decode(encode(encoder, request)))
                .contains(new Header(":authority", "token"), new Header("token", "secret"));
    }

    @Test
    void secrets_areNeverAddedToTheTable() {
        HeaderEncoder encoder = new HeaderEncoder(true);
        HttpRequest request = request(Headers.of("Authorization", "secret", "token", "secret"));
        encode(encoder, request);
        assertThat(new String(encode(encoder, request), java.nio.charset.StandardCharsets.ISO_8859_1))
                .contains("authorization", "token", "secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Host", "connection", "Transfer-Encoding"})
    void headerThatHttp2DoesNotHave_isRefused(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HeaderEncoder.requireSendable(request(Headers.of(name, "x"))))
                .withMessageContaining(name);
    }

    @Test
    void textThatHttpCannotCarry_isRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HeaderEncoder.requireSendable(request(Headers.of("x", "\u20ac"))));
    }
}
