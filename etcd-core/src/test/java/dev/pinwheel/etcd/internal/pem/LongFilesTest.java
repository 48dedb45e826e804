package dev.pinwheel.etcd.internal.pem;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Parsing must take linear time. A quadratic parser would need many minutes for these files. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongFilesTest {

    private static List<PemBlock> blocks(String text) {
        return PemFile.parse("ca.crt", text.getBytes(UTF_8)).blocks();
    }

    @Test
    void manyBlocks_haveTheirLines() {
        List<PemBlock> blocks = blocks("-----BEGIN KEY-----\n-----END KEY-----\n".repeat(100_000));
        assertThat(blocks.get(99_999).line()).isEqualTo(199_999);
    }

    /** Concatenating files that lack a trailing newline produces this layout. */
    @Test
    void blocksWithoutLineEndBetween_areFound() {
        assertThat(blocks("-----BEGIN KEY-----\nAQ==\n-----END KEY-----".repeat(2)))
                .extracting(PemBlock::content)
                .containsExactly(new byte[] {1}, new byte[] {1});
    }

    @Test
    void manyDashes_areSkipped() {
        assertThat(blocks("-".repeat(1_000_000))).isEmpty();
    }

    @Test
    void markWithManyWords_doesNotOverflowTheStack() {
        assertThat(blocks("-----BEGIN " + "A ".repeat(100_000) + "\t.")).isEmpty();
    }

    @Test
    void longTitles_areSkipped() {
        assertThat(blocks("a".repeat(1_000_000))).isEmpty();
        assertThat(blocks("#-----BEGIN KEY-----\n" + "a\n".repeat(500_000) + "-----END KEY-----"))
                .isEmpty();
    }
}
