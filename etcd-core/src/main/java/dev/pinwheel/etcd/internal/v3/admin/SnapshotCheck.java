package dev.pinwheel.etcd.internal.v3.admin;

import dev.pinwheel.etcd.internal.v3.wire.MalformedMessageException;
import dev.pinwheel.etcd.internal.v3.wire.SnapshotPart;
import dev.pinwheel.etcd.v3.admin.Maintenance.SnapshotProgress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Verifies a snapshot stream. Each message states how many bytes remain, and the last one contains the SHA-256 of all
 * preceding data. Not thread-safe.
 */
final class SnapshotCheck {
    private static final int CHECKSUM_BYTES = 32;

    private final MessageDigest digest = sha256();
    private long received;
    private long total;
    private boolean isComplete;

    /** Checks the next message. */
    void add(SnapshotPart part) throws MalformedMessageException {
        ByteBuffer content = part.content().duplicate();
        if (received == 0) {
            total = content.remaining() + part.remaining();
        }
        if (isComplete || part.remaining() < 0) {
            throw new MalformedMessageException("the snapshot does not end with its checksum");
        }
        if (received == total && received > 0 && content.hasRemaining()) {
            checkSum(content);
            return;
        }
        received += content.remaining();
        if (received + part.remaining() != total) {
            throw new MalformedMessageException("snapshot data is missing after " + received + " bytes");
        }
        digest.update(content);
    }

    private void checkSum(ByteBuffer sent) throws MalformedMessageException {
        if (!sent.equals(ByteBuffer.wrap(digest.digest()))) {
            throw new MalformedMessageException("snapshot checksum mismatch");
        }
        isComplete = true;
    }

    /** How many bytes of the database have arrived. */
    long received() {
        return received;
    }

    /** Returns the database size in bytes, which is known after the first message. */
    long total() {
        return total;
    }

    /** Returns the progress in bytes of the file, which holds the database followed by the checksum. */
    SnapshotProgress progress(URI endpoint) {
        long fileSize = total + CHECKSUM_BYTES;
        return new SnapshotProgress(endpoint, isComplete ? fileSize : received, fileSize);
    }

    /** Whether all of the snapshot has arrived, with the right checksum. */
    boolean isComplete() {
        return isComplete;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }
}
