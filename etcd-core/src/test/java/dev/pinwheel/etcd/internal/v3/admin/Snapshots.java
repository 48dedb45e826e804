package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Builds responses for the {@code Snapshot} RPC. */
final class Snapshots {
    private Snapshots() {}

    static Reaction snapshot(String... messages) {
        return new Reaction.Grpc(String.join("", messages).getBytes(ISO_8859_1), Headers.of("grpc-status", "0"));
    }

    /** Encodes a gRPC message with the remaining_bytes and blob fields. All lengths must be below 128. */
    static String part(int remaining, String content) {
        return "\0\0\0\0" + (char) (content.length() + 4) + "\020" + (char) remaining + "\032" + (char) content.length()
                + content;
    }

    static String sha256(String content) {
        try {
            return new String(MessageDigest.getInstance("SHA-256").digest(content.getBytes(ISO_8859_1)), ISO_8859_1);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
