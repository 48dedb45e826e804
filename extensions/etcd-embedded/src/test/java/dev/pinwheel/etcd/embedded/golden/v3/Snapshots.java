package dev.pinwheel.etcd.embedded.golden.v3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import dev.pinwheel.etcd.embedded.Waits;
import dev.pinwheel.etcd.embedded.wire.grpc.GrpcStatus;
import dev.pinwheel.etcd.embedded.wire.grpc.TestCall;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;

/** Reads snapshots and checks their length and checksum. */
final class Snapshots {
    private static final int CHECKSUM_BYTES = 32;

    private Snapshots() {}

    /** Reads a whole snapshot, and returns the call's gRPC status. */
    static Optional<GrpcStatus> read(MethodDescriptor method, TestCall call) throws IOException {
        Descriptor type = method.getOutputType();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        long remaining = -1;
        while (true) {
            TestCall.Received next = call.next(Waits.LIMIT).orElseThrow();
            if (next.status().isPresent()) {
                if (next.status().get().code() == 0) {
                    assertChecksum(all.toByteArray());
                }
                return next.status();
            }
            DynamicMessage message =
                    DynamicMessage.parseFrom(type, next.message().orElseThrow());
            ByteString blob = (ByteString) message.getField(type.findFieldByName("blob"));
            long left = Comparison.number(message, "remaining_bytes");
            if (remaining >= 0) {
                assertThat(left).isEqualTo(Math.max(remaining - blob.size(), 0));
            }
            remaining = left;
            blob.writeTo(all);
        }
    }

    private static void assertChecksum(byte[] all) {
        int length = all.length - CHECKSUM_BYTES;
        try {
            byte[] checksum = MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(all, length));
            assertThat(Arrays.copyOfRange(all, length, all.length)).isEqualTo(checksum);
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
