package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.GZIPInputStream;

/** Builds responses for the {@code Snapshot} RPC. */
final class Snapshots {
    private Snapshots() {}

    static Reaction snapshot(String... messages) {
        return new Reaction.Grpc(String.join("", messages).getBytes(ISO_8859_1), Headers.of("grpc-status", "0"));
    }

    /**
     * Returns a snapshot that was taken from a real member, including its checksum.
     *
     * @param state "empty" at revision 1; "deleted" after a put and its deletion, at revision 3; "compacted" after that
     *     revision was compacted and the member defragmented; or "deep" after 400 more puts of 1,800 to 9,000 bytes,
     *     which need three levels of pages
     */
    static byte[] real(String version, String state) {
        String name = "/snapshots/" + version + "-" + state + ".db.gz";
        try (InputStream file = new GZIPInputStream(requireNonNull(Snapshots.class.getResourceAsStream(name)))) {
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the response that sends a file, followed by the checksum at its end. */
    static Reaction download(byte[] file) {
        int end = file.length - 32;
        return snapshot(lastPart(ByteString.copyFrom(file, 0, end)), lastPart(ByteString.copyFrom(file, end, 32)));
    }

    private static String lastPart(ByteString content) {
        UnknownFieldSet.Field blob =
                UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
        byte[] message = UnknownFieldSet.newBuilder().addField(3, blob).build().toByteArray();
        ByteBuffer framed = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message);
        return new String(framed.array(), ISO_8859_1);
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
