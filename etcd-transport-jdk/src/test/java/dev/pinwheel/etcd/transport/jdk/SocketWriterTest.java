package dev.pinwheel.etcd.transport.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class SocketWriterTest implements SocketWriter.Reader {
    private final SocketWriter writer =
            new SocketWriter(new Output(false, 1, 1 << 20, new ConcurrentHashMap<>()), this);
    private int waits;

    private record Failing(SocketChannel channel, Throwable failure) implements Wire {
        @Override
        public int read(ByteBuffer into) {
            return 0;
        }

        @Override
        public boolean hasUnread() {
            return false;
        }

        @Override
        public boolean write(ByteBuffer from) throws IOException {
            if (failure instanceof IOException broken) {
                throw broken;
            }
            throw (Error) failure;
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

    /**
     * A write can throw an Error, because the JDK allocates memory for it. The connection must then close, or all later
     * requests would wait for that write forever.
     */
    @Test
    void errorOfWrite_endsTheConnection_andIsItsCause() throws IOException {
        try (SocketChannel channel = SocketChannel.open()) {
            Error thrown = new InternalError("thrown by the test");
            writer.begin(new Failing(channel, thrown));
            assertThat(channel.isOpen()).isFalse();
            assertThat(waits).isEqualTo(1);
            assertThat(writer.causeOfEnd(new ClosedChannelException())).isSameAs(thrown);
        }
    }

    @Test
    void brokenSocket_staysReadable_andIsReportedWithTheEnd() throws IOException {
        try (SocketChannel channel = SocketChannel.open()) {
            IOException thrown = new IOException("thrown by the test");
            writer.begin(new Failing(channel, thrown));
            assertThat(channel.isOpen()).isTrue();
            assertThat(writer.causeOfEnd(new EOFException()))
                    .isInstanceOf(EOFException.class)
                    .hasSuppressedException(thrown);
        }
    }
}
