package dev.pinwheel.etcd.tck.reference;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** An input stream whose blocked reads can be aborted without closing the connection. */
final class StoppableStream extends FilterInputStream {
    private static final int LOOK_EVERY_MILLIS = 10;

    private final SocketChannel channel;
    private @Nullable ExchangeState state;

    StoppableStream(InputStream in, SocketChannel channel) {
        super(in);
        this.channel = channel;
    }

    /** From now on, aborting this exchange also aborts reads. */
    void readFor(ExchangeState next) {
        state = next;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (in.available() == 0 && !hasNews()) {
            if (state != null && state.isEarly()) {
                throw new InterruptedIOException("the exchange was ended early");
            }
        }
        return in.read(bytes, offset, length);
    }

    private boolean hasNews() throws IOException {
        try (Selector selector = Selector.open()) {
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ);
            return selector.select(LOOK_EVERY_MILLIS) > 0;
        } finally {
            channel.configureBlocking(true);
        }
    }
}
