package dev.pinwheel.etcd.embedded.api.v3;

import dev.pinwheel.etcd.embedded.api.v3.snapshot.SnapshotFile;
import dev.pinwheel.etcd.embedded.cluster.Applied;
import dev.pinwheel.etcd.embedded.state.Bytes;
import dev.pinwheel.etcd.embedded.state.v3.Snapshot;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Streams a snapshot in chunks, followed by its checksum. */
final class SnapshotSender {
    private static final int PIECE = 32 * 1024;

    private final Call call;
    private final String version;
    private final byte[] file;
    private int sent;

    SnapshotSender(Call call, V3Member member, Applied<Snapshot.Content> snapshot) {
        EtcdVersion release = member.cluster().version();
        this.call = call;
        this.version = release.isAtLeast(EtcdVersion.V3_6) ? release.minor() + ".0" : "";
        this.file = SnapshotFile.of(snapshot.result(), snapshot.position(), release, KvResponses::keyValue);
    }

    /** Sends chunks until the call is congested, and resumes when the client catches up. */
    void send() {
        while (sent < file.length && !call.isCongested()) {
            int end = Math.min(sent + PIECE, file.length);
            send(Arrays.copyOfRange(file, sent, end), file.length - end);
            sent = end;
        }
        if (sent < file.length) {
            call.whenReady(this::send);
        } else {
            send(checksum(), 0);
            call.end();
        }
    }

    private void send(byte[] piece, int remaining) {
        call.send(response ->
                response.number(2, remaining).bytes(3, Bytes.of(piece)).text(4, version));
    }

    private byte[] checksum() {
        try {
            return MessageDigest.getInstance("SHA-256").digest(file);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }
}
