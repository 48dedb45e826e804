package dev.pinwheel.etcd.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.testing.ClientLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PEM files that were copied from a Kubernetes Secret, JSON or an environment variable. */
class PemEncodingsTest {
    private static final String PEM = "-----BEGIN CERTIFICATE-----\nAQID\n-----END CERTIFICATE-----\n";
    private static final String SECOND = PEM.replace("AQID", "BAUG");

    /** These preambles differ in length, to cover every amount of Base64 padding. */
    private static final List<String> PREAMBLES = List.of("", "# a\n", "# ab\n", "# abc\n");

    @ParameterizedTest
    @ValueSource(strings = {"# a\n", "# ab\n", "# abc\n", "Bag Attributes\n    friendlyName: ca\nsubject=CN = etcd\n"})
    void base64_withTextBeforeTheFirstBlock_loads(String preamble) {
        for (Charset charset : List.of(UTF_8, UTF_16)) {
            byte[] file = (preamble + PEM).getBytes(charset);
            assertLoads(Base64.getEncoder().encodeToString(file));
            assertLoads(Base64.getMimeEncoder().encodeToString(file).indent(4));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\r\n", "\n# Second CA\n", "\nSecond CA\n", "\nOur CA\n", "\nsubject=CN = ca\n"})
    void plainAppendedToBase64_loadsBoth(String between) {
        PREAMBLES.forEach(preamble -> assertLoadsBoth(base64(preamble + PEM) + between + SECOND));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\n# Second CA\n"})
    void appendedBase64_loadsBoth(String between) {
        for (String preamble : PREAMBLES) {
            assertLoadsBoth(PEM + between + base64(preamble + SECOND));
            assertLoadsBoth(base64(preamble + PEM) + between + base64(SECOND));
        }
    }

    @Test
    void plainAppendedToUtf16OrDer_loadsBoth() {
        byte[] der = Der.sequence(Der.sequence(Der.octets(new byte[200])));
        for (byte[] first : List.of(PEM.getBytes(UTF_16), der)) {
            byte[] file = (new String(first, ISO_8859_1) + SECOND).getBytes(ISO_8859_1);

            assertThat(PemFile.parse("ca.crt", file).blocks())
                    .extracting(PemBlock::content)
                    .hasSize(2)
                    .endsWith(new byte[] {4, 5, 6});
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\n# Second CA\n"})
    void appendedDer_loadsInOrder(String between) throws IOException {
        byte[] certificate = certificate();
        String der = new String(certificate, ISO_8859_1);
        for (String first : List.of(PEM, base64(PEM), new String(PEM.getBytes(UTF_16), ISO_8859_1), der)) {
            byte[] file = (first + between + der + der + SECOND).getBytes(ISO_8859_1);

            assertThat(PemFile.parse("ca.crt", file).blocks())
                    .extracting(PemBlock::content)
                    .hasSize(4)
                    .endsWith(certificate, certificate, new byte[] {4, 5, 6});
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 100})
    void appendedDer_truncated_isReported(int length) throws IOException {
        assertThat(warningsFor(PEM + new String(certificate(), 0, length, ISO_8859_1)))
                .contains("a DER certificate is truncated");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Our CA\n", "# Second CA\n", "-----begin certificate-----\n"})
    void appendedCertificate_withoutValidMarkers_isReported(String title) throws IOException {
        assertThat(warningsFor(PEM + title + Base64.getMimeEncoder().encodeToString(certificate())))
                .contains("lacks valid BEGIN and END lines");
    }

    @ParameterizedTest
    @ValueSource(strings = {"# BODY\n", "#-----BEGIN CERTIFICATE-----\nBODY\n#-----END CERTIFICATE-----\n"})
    void appendedCertificate_commentedOut_isNotReported(String layout) throws IOException {
        String body = Base64.getEncoder().encodeToString(certificate());

        assertThat(warningsFor(PEM + layout.replace("BODY", body))).isEmpty();
    }

    @Test
    void appendedUtf16_inOppositeByteOrder_isReported() {
        String bigEndian = new String(PEM.getBytes(UTF_16), ISO_8859_1);
        for (String appended : List.of(SECOND, base64(SECOND))) {
            assertThat(warningsFor(bigEndian + new String(appended.getBytes(UTF_16LE), ISO_8859_1)))
                    .contains("mixes UTF-16 byte orders");
        }
    }

    @Test
    void titleInLegacyCharset_doesNotCommentOutTheBlock() {
        assertThat(warningsFor("\u00ca\u00ee # 1 " + PEM)).isEmpty();
    }

    @Test
    void appendedBytes_thatOnlyResembleDerCertificates_areIgnored() {
        byte[] otherDer = Der.sequence(Der.sequence(Der.octets(new byte[300])));
        for (byte[] appended : List.of(otherDer, "\u3082".repeat(10).getBytes(UTF_16))) {
            byte[] file = (PEM + new String(appended, ISO_8859_1)).getBytes(ISO_8859_1);

            assertThat(PemFile.parse("ca.crt", file).blocks()).hasSize(1);
        }
    }

    @Test
    void base64AppendedToUtf16_loadsBoth() {
        byte[] file = (new String(PEM.getBytes(UTF_16), ISO_8859_1) + base64(SECOND)).getBytes(ISO_8859_1);

        assertThat(PemFile.parse("ca.crt", file).blocks()).hasSize(2);
    }

    @Test
    void appendedUtf16_loadsBoth() {
        assertLoadsBoth(PEM + new String(SECOND.getBytes(UTF_16LE), UTF_8));
        assertLoadsBoth(PEM + new String(base64(SECOND).getBytes(UTF_16), UTF_8));
    }

    @Test
    void appendedBase64_afterUncommentedTitle_isReported() {
        for (String preamble : PREAMBLES) {
            for (String first : List.of(PEM, base64(preamble + PEM))) {
                assertThat(warningsFor(first + "\nOur CA\n" + base64(SECOND)))
                        .contains("mixes Base64-encoded PEM with other text");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {48, 49, 50, 51})
    void truncatedBase64_isReported(int length) {
        String truncated = base64(PEM).substring(0, length);
        for (String text : List.of(truncated, truncated + "\n" + SECOND, SECOND + truncated)) {
            assertThatThrownBy(() -> blocks(text)).hasMessageContaining("Copy the whole file again");
        }
    }

    @Test
    void pemInsideACertificate_isNotLoaded() {
        assertThat(blocks(PEM.replace("AQID", base64(SECOND))))
                .extracting(PemBlock::content)
                .containsExactly(SECOND.getBytes(UTF_8));
    }

    @Test
    void base64_commentedOut_isIgnored() {
        assertThat(blocks("# " + Base64.getEncoder().encodeToString(PEM.getBytes(UTF_8))))
                .isEmpty();
    }

    @Test
    void titleOfOnlyBase64Characters_isSkipped() {
        assertLoads("Our root CA\n" + PEM);
    }

    @Test
    void escapedWindowsLineEndings_load() {
        assertLoads(("# Root CA\n" + PEM).replace("\n", "\\r\\n"));
    }

    /** Asserts that only the block in {@link #PEM} loads, and returns the warnings. Each character is one byte. */
    private static String warningsFor(String file) {
        try (ClientLog log = new ClientLog()) {
            assertThat(PemFile.parse("mixed.crt", file.getBytes(ISO_8859_1)).blocks())
                    .extracting(PemBlock::content)
                    .containsExactly(new byte[] {1, 2, 3});
            return String.join("\n", log.warningsContaining("mixed.crt"));
        }
    }

    private static byte[] certificate() throws IOException {
        try (InputStream pem = requireNonNull(PemEncodingsTest.class.getResourceAsStream("certificate.pem"))) {
            return PemFile.parse("ca.crt", pem.readAllBytes()).blocks().get(0).content();
        }
    }

    private static String base64(String text) {
        return Base64.getMimeEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static void assertLoadsBoth(String text) {
        assertThat(blocks(text)).extracting(PemBlock::content).containsExactly(new byte[] {1, 2, 3}, new byte[] {4, 5, 6
        });
    }

    private static void assertLoads(String text) {
        assertThat(blocks(text)).extracting(PemBlock::content).containsExactly(new byte[] {1, 2, 3});
    }

    private static List<PemBlock> blocks(String text) {
        return PemFile.parse("ca.crt", text.getBytes(UTF_8)).blocks();
    }
}
