package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/** Accepts new connections. Used on the server's thread only. */
final class Acceptor implements Selectable {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final EventLoop loop;
    private final ServerSocketChannel channel;
    private final SelectionKey key;
    private final ServerConfig config;
    private final Handler handler;

    Acceptor(EventLoop loop, ServerSocketChannel channel, ServerConfig config, Handler handler) throws IOException {
        this.loop = loop;
        this.channel = channel;
        this.config = config;
        this.handler = handler;
        this.key = loop.register(channel, SelectionKey.OP_ACCEPT, this);
    }

    @Override
    public void ready() {
        try {
            SocketChannel client = channel.accept();
            while (client != null) {
                accept(client);
                // The handler may have stopped the server.
                client = channel.isOpen() ? channel.accept() : null;
            }
        } catch (IOException tooManyOpenFiles) {
            // Back off, or the selector would spin on the same pending connection.
            key.interestOps(0);
            loop.schedule(RETRY_DELAY, this::resumeAccepting);
        }
    }

    @Override
    public void kill() {
        loop.close(channel);
    }

    /** Accepts the connections that are already in the kernel's backlog, then stops listening. */
    void close() {
        if (channel.isOpen()) {
            ready();
            loop.close(channel);
            loop.releaseClosed();
        }
    }

    private void resumeAccepting() {
        if (key.isValid()) {
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
    }

    private void accept(SocketChannel client) {
        try {
            client.configureBlocking(false);
            new Connection(loop, client, config, handler);
        } catch (IOException gone) {
            loop.close(client);
        }
    }
}
