package dev.pinwheel.etcd.pem;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PEM files that were copied from a Kubernetes Secret, JSON or an environment variable. */
class PemEncodingsTest {
    private static final String PEM = "-----BEGIN CERTIFICATE-----\nAQID\n-----END CERTIFICATE-----\n";

    @ParameterizedTest
    @ValueSource(strings = {"# a\n", "# ab\n", "# abc\n", "Bag Attributes\n    friendlyName: ca\nsubject=CN = etcd\n"})
    void base64_withTextBeforeTheFirstBlock_loads(String preamble) {
        for (Charset charset : List.of(UTF_8, UTF_16)) {
            byte[] file = (preamble + PEM).getBytes(charset);
            assertLoads(Base64.getEncoder().encodeToString(file));
            assertLoads(Base64.getMimeEncoder().encodeToString(file).indent(4));
        }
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

    private static void assertLoads(String text) {
        assertThat(blocks(text)).extracting(PemBlock::content).containsExactly(new byte[] {1, 2, 3});
    }

    private static List<PemBlock> blocks(String text) {
        return PemFile.parse("ca.crt", text.getBytes(UTF_8)).blocks();
    }
}
