package dev.pinwheel.etcd.internal.pem;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these files, {@code <} and {@code >} stand for the BEGIN and END marks. AQ== decodes to 1, and Ag== to 2. */
class CommentedBlocksTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# <\n# AQ==\n# >\n",
                "#<\r\n#AQ==\r\n#>\r\n",
                "  ## <\r  ## AQ==\r  ## >\r",
                "# <\\n# AQ==\\n# >\\n\n",
                "# <\n# AQ==\n# >",
                "#<\nAQ==\n>\n",
                "#<\nAQ==\n#>\n",
                "<\n#AQ==\n>\n",
                "# retired: < AQ== >\n",
                "# retired chain: < AQ== > < AQ== >\n",
                "# paste everything from <\n",
                "# up to >\n"
            })
    void commentedBlock_isIgnored(String commented) {
        for (String type : List.of("CERTIFICATE", "PRIVATE KEY")) {
            assertThat(blocks(commented + "<\nAg==\n>" + commented, type))
                    .extracting(PemBlock::content)
                    .containsExactly(new byte[] {2});
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# Root CA\n#\n<\nAg==\n>\n",
                "# Root CA\r<\rAg==\r>\r",
                "# Root CA < Ag== >\n",
                "# < AQ== > < Ag== >",
                "ca: | # renewed\n    <\n    Ag==\n    >\n",
                "CA #2: <\nAg==\n> # expires in May\n"
            })
    void blockNextToComment_isLoaded(String file) {
        assertThat(blocks(file, "CERTIFICATE")).extracting(PemBlock::content).containsExactly(new byte[] {2});
    }

    @Test
    void truncatedBlockAfterCommentedOne_isReportedWithItsLine() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> blocks("#<\n#AQ==\n#>\nAg==\n>\n", "CERTIFICATE"))
                .withMessageContaining("the certificate ending at line 5 has no BEGIN line");
    }

    private static List<PemBlock> blocks(String file, String type) {
        String text = file.replace("<", "-----BEGIN " + type + "-----").replace(">", "-----END " + type + "-----");
        return PemFile.parse("bundle.pem", text.getBytes(UTF_8)).blocks();
    }
}
