package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.ChildJvm;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests {@link BodyBuffer} in a JVM with a heap of 64 MiB (TC5). */
class SmallHeapTest {

    @Test
    void bodyThatFitsTwice_isAccepted_althoughTheTransportHasReadAhead() throws Exception {
        assertThat(receive(25_000_000, "readAhead", true)).isEqualTo("received 25000000");
    }

    @Test
    void bodyThatLeavesNoRoomForDecoding_isRefused() throws Exception {
        assertThat(receive(25_000_000, "applicationData", false)).startsWith("a response of 25000000 bytes");
    }

    @Test
    void bodyOfMoreThanHalfTheHeap_isRefused_withoutEndingTheJvm() throws Exception {
        assertThat(receive(60_000_000, "readAhead", true)).startsWith("a response of 60000000 bytes");
    }

    @Test
    void bodyOfUnknownLength_isRefusedAtHalfTheHeap_withoutEndingTheJvm() throws Exception {
        assertThat(receive(60_000_000, "unknownLength", true)).endsWith("exceeds half the heap");
    }

    private static String receive(int size, String otherData, boolean exitsOnOutOfMemory) {
        return ChildJvm.of(Receiver.class)
                .options(
                        "-Xmx64m", "-XX:+UseG1GC", "-XX:" + (exitsOnOutOfMemory ? "+" : "-") + "ExitOnOutOfMemoryError")
                .arguments(Integer.toString(size), otherData)
                .run()
                .stdout()
                .strip();
    }

    /** Starts a body while the heap holds 16 MiB of other data, which is freed in time only if it is read-ahead. */
    static final class Receiver {
        private static final int CHUNK = 10_000;

        private Receiver() {}

        public static void main(String[] arguments) {
            int size = Integer.parseInt(arguments[0]);
            byte[][] other = new byte[2_048][8_192];
            BodyBuffer buffer = new BodyBuffer(size);
            try {
                buffer.expect(arguments[1].equals("unknownLength") ? 0 : size);
                other = arguments[1].equals("readAhead") ? new byte[0][] : other;
                for (int i = 0; i < size / CHUNK; i++) {
                    buffer.append(ByteBuffer.allocate(CHUNK));
                }
                System.out.println("received " + buffer.toArray().length);
            } catch (OutOfMemoryError refused) {
                System.out.println(refused.getMessage());
            } finally {
                Reference.reachabilityFence(other);
            }
        }
    }
}
