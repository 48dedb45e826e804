package dev.pinwheel.etcd.spi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that text from a server is made safe to print: secrets are masked (E9), and the rest is sanitized (E10). */
class ServerTextTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "etcdserver: no leader", "Schlüssel 漢字 😀 \ufffd", "requires Basic authentication"})
    void plainText_staysAsItIs(String text) {
        assertThat(ServerText.printable(text)).isEqualTo(text);
    }

    @Test
    void unprintableCharacters_becomeDots() {
        assertThat(ServerText.printable("a\r\nb\tc\u001b[31md\u202ee\u2028f\u0000g\ud800h\u0085"))
                .isEqualTo("a..b.c.[31md.e.f.g.h.");
    }

    @Test
    void longText_isCutAt200Characters() {
        assertThat(ServerText.printable("x".repeat(200))).isEqualTo("x".repeat(200));
        assertThat(ServerText.printable("x".repeat(201))).isEqualTo("x".repeat(199) + "…");
        assertThat(ServerText.printable("x".repeat(10_000_000))).isEqualTo("x".repeat(199) + "…");
    }

    @Test
    void longText_isNotCutWithinACharacter() {
        assertThat(ServerText.printable("x" + "😀".repeat(100))).isEqualTo("x" + "😀".repeat(99) + "…");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "Authorization: Basic c2VjcmV0 Host: a | Authorization: Basic *** Host: a",
                "{\"Authorization\": \"Basic c2VjcmV0\"} | {\"Authorization\": \"Basic ***\"}",
                "map[Authorization:[Basic c2VjcmV0] Host:[a]] | map[Authorization:[Basic *** Host:[a]]",
                "\"Authorization\": [\"Basic c2VjcmV0\"] | \"Authorization\": [\"Basic ***\"]",
                "&quot;Authorization&quot;:&quot;Basic c2VjcmV0&quot; | &quot;Authorization&quot;:&quot;Basic ***",
                "HTTP_AUTHORIZATION=bearer c2VjcmV0. | HTTP_AUTHORIZATION=bearer ***",
                "see http://root:c2VjcmV0@a:1/x | see http://***@a:1/x",
                "authorization: c2VjcmV0 | authorization: ***",
                "te: trailers token: c2VjcmV0.12 | te: trailers token: ***",
                "map[Token:[c2VjcmV0.12]] | map[Token:[***",
                "invalid auth token | invalid auth token",
                "{\"user\":\"a\",\"password\":\"c2VjcmV0 \\\" x\"} | {\"user\":\"a\",\"password\":***",
                "{\"data\":\"{\\\"password\\\":\\\"c2VjcmV0\\\"}\"} | {\"data\":\"{\\\"password\\\":***",
            })
    void secretsThatAServerRepeats_areMasked(String text, String shown) {
        assertThat(ServerText.printable(text)).isEqualTo(shown).doesNotContain("c2VjcmV0");
    }

    @Test
    void secretAtTheCut_isMasked() {
        String text = "x".repeat(170) + "Authorization: Basic " + "c2VjcmV0".repeat(100);

        assertThat(ServerText.printable(text)).doesNotContain("c2Vj");
    }
}
