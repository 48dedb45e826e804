package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the revisions of the {@linkplain Snapshots#real snapshots of real members} (C10.10). */
class SnapshotRevisionTest {
    private static final int PAGE = 4096;

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.5", "3.6", "3.7"})
    void realSnapshot_hasTheRevisionThatItsMemberReported(String version) throws IOException {
        assertThat(new CountedContent(Snapshots.real(version, "empty")).revision())
                .hasValue(1);
        assertThat(new CountedContent(Snapshots.real(version, "deleted")).revision())
                .hasValue(3);
        assertThat(new CountedContent(Snapshots.real(version, "compacted")).revision())
                .hasValue(3);
        assertThat(new CountedContent(Snapshots.real(version, "deep")).revision())
                .hasValue(403);
    }

    @Test
    void laterChanges_inPagesOutsideTheTree_areIgnored() throws IOException {
        byte[] old = Snapshots.real("3.6", "deleted");
        byte[] file = Snapshots.real("3.6", "deep");
        System.arraycopy(old, 0, file, 0, old.length / PAGE * PAGE);

        assertThat(new CountedContent(file).revision()).hasValue(3);
    }

    @Test
    void unknownFormat_hasNoRevision() throws IOException {
        byte[] nextVersion = Snapshots.real("3.7", "deleted");
        nextVersion[20]++;

        assertThat(new CountedContent(nextVersion).revision()).isEmpty();
        assertThat(new CountedContent("text".getBytes(US_ASCII)).revision()).isEmpty();
    }

    @Test
    void truncatedTree_hasRevisionZero() throws IOException {
        byte[] metaPages = Arrays.copyOf(Snapshots.real("3.6", "deleted"), 2 * PAGE);

        assertThat(new CountedContent(metaPages).revision()).hasValue(0);
    }

    @Test
    void cycleOfFullPages_endsWithRevisionZero() throws IOException {
        ByteBuffer file = ByteBuffer.allocate(2 << 20).order(LITTLE_ENDIAN);
        file.put(Snapshots.real("3.6", "empty"), 0, PAGE).putLong(32, 1); // The root is page 1.
        file.putLong(1).putShort((short) 1).putShort((short) 0xffff).putInt(0);
        while (file.hasRemaining()) {
            file.putLong(0).putLong(1); // An empty key, whose child is page 1 again.
        }

        assertThat(new CountedContent(file.array()).revision()).hasValue(0);
    }
}
