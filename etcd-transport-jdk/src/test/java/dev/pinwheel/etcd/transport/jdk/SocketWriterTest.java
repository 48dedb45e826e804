package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class SocketWriterTest implements SocketWriter.Reader {
    private int waits;

    /** The JDK needs memory of its own for each write. */
    private record WithoutMemory(SocketChannel channel) implements Wire {
        @Override
        public int read(ByteBuffer into) {
            return 0;
        }

        @Override
        public boolean hasUnread() {
            return false;
        }

        @Override
        public boolean write(ByteBuffer from) {
            throw new InternalError("thrown by the test");
        }

        @Override
        public boolean needsWrite() {
            return false;
        }
    }

    @Override
    public void awaitWritable() {
        waits++;
    }

    @Override
    public void wakeUp() {
        throw new AssertionError("the writer can write itself");
    }

    /** Otherwise all later requests would wait for this write. */
    @Test
    void errorOfWrite_endsTheConnection() throws IOException {
        try (SocketChannel channel = SocketChannel.open()) {
            new SocketWriter(new Output(false, 1, new ConcurrentHashMap<>()), this).begin(new WithoutMemory(channel));
            assertThat(channel.isOpen()).isFalse();
            assertThat(waits).isEqualTo(1);
        }
    }
}
