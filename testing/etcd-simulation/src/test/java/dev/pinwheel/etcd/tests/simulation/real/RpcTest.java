package dev.pinwheel.etcd.tests.simulation.real;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RpcTest {

    @Test
    void onData_withAnyChunkSize_readsEachMessageOnce() {
        List<byte[]> messages = List.of(new byte[] {1, 2, 3}, new byte[0], new byte[40], new byte[] {4});
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        messages.forEach(message -> body.writeBytes(Rpc.frame(message)));

        for (int size = 1; size <= body.size(); size++) {
            assertThat(read(body.toByteArray(), size))
                    .as("chunks of %d bytes", size)
                    .containsExactlyElementsOf(messages);
        }
    }

    @Test
    void onData_withLargeMessage_doesNotCopyItForEachChunk() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        byte[] body = Rpc.frame(new byte[4_000_000]);

        long before = threads.getCurrentThreadAllocatedBytes();
        List<byte[]> messages = read(body, 16_384);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(messages).hasSize(1);
        assertThat(allocated).isLessThan(6L * body.length);
    }

    private static List<byte[]> read(byte[] body, int chunkSize) {
        List<byte[]> messages = new ArrayList<>();
        Rpc rpc = new Rpc(messages::add);
        for (int start = 0; start < body.length; start += chunkSize) {
            rpc.onData(ByteBuffer.wrap(body, start, Math.min(chunkSize, body.length - start)));
        }
        return messages;
    }
}
