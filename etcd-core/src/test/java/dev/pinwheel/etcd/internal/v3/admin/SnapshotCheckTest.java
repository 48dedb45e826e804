package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.SnapshotPart;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.junit.jupiter.api.Test;

class SnapshotCheckTest {
    private final SnapshotCheck check = new SnapshotCheck();

    @Test
    void snapshot_isCompleteAfterItsChecksum() throws MalformedMessageException {
        check.add(part(3, "abc"));
        assertThat(check.total()).isEqualTo(6);
        check.add(part(0, "def"));
        check.add(part(0, "")); // etcd sends an empty chunk if the database exactly fills the previous one.
        assertThat(check.isComplete()).isFalse();
        check.add(new SnapshotPart(0, sha256("abcdef")));
        assertThat(check.isComplete()).isTrue();
        assertThat(check.received()).isEqualTo(6);
    }

    @Test
    void changedByte_isFoundByTheChecksum() throws MalformedMessageException {
        check.add(part(0, "abc"));
        assertMalformed(new SnapshotPart(0, sha256("abd")), "checksum");
    }

    @Test
    void missingPart_isFoundAtOnce() throws MalformedMessageException {
        check.add(part(6, "abc"));
        assertMalformed(part(0, "ghi"), "missing after 6 bytes");
    }

    @Test
    void partAfterTheChecksum_isMalformed() throws MalformedMessageException {
        check.add(part(0, "abc"));
        check.add(new SnapshotPart(0, sha256("abc")));
        assertMalformed(part(0, "abc"), "does not end");
    }

    @Test
    void impossibleLength_isMalformed() {
        assertMalformed(part(-3, "abc"), "does not end");
    }

    private void assertMalformed(SnapshotPart part, String reason) {
        assertThatThrownBy(() -> check.add(part))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(reason);
    }

    private static SnapshotPart part(long remaining, String content) {
        return new SnapshotPart(remaining, ByteBuffer.wrap(content.getBytes(UTF_8)));
    }

    private static ByteBuffer sha256(String content) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(content.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
