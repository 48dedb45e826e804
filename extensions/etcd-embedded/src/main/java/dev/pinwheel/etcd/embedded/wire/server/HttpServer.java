package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;

/**
 * A small single-threaded HTTP/1.1 and HTTP/2 server that supports any number of connections, and fault injection.
 *
 * <p>Thread-safe. {@link #pause} and {@link #stop} wait for the current {@link Handler} callback, so do not call them
 * while holding a lock that a callback needs.
 */
public final class HttpServer {
    private static final int BACKLOG = 4_096;

    private final EventLoop loop;
    private final ServerConfig config;
    private final Handler handler;
    private final InetSocketAddress address;
    private volatile Acceptor acceptor;

    private HttpServer(
            EventLoop loop, ServerConfig config, Handler handler, InetSocketAddress address, Acceptor acceptor) {
        this.loop = loop;
        this.config = config;
        this.handler = handler;
        this.address = address;
        this.acceptor = acceptor;
    }

    /**
     * Starts a server. Port 0 stands for any free port.
     *
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer start(InetSocketAddress address, ServerConfig config, Handler handler) throws IOException {
        ServerSocketChannel channel = bound(address);
        try {
            EventLoop loop = new EventLoop(config.threadPrefix());
            Acceptor acceptor = new Acceptor(loop, channel, config, handler);
            loop.start();
            return new HttpServer(loop, config, handler, (InetSocketAddress) channel.getLocalAddress(), acceptor);
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Returns the address of this server, with the real port. */
    public InetSocketAddress address() {
        return address;
    }

    /**
     * Runs a task later on the server's thread, unless the server has been stopped by then. The task must not block. It
     * waits while the server is paused.
     */
    public void schedule(Duration delay, Runnable task) {
        loop.schedule(delay, task);
    }

    /**
     * Closes the listening socket, which frees the port. Open connections are unaffected.
     *
     * <p>Does nothing if the server is not listening. Do not call this while the server is paused.
     */
    public void stopListening() {
        loop.runAndWait(() -> acceptor.close());
    }

    /**
     * Listens on the same port again after {@link #stopListening}. Do not call this while the server is paused or
     * already listening.
     *
     * @throws IOException if the port is in use
     */
    public void listenAgain() throws IOException {
        ServerSocketChannel channel = bound(address);
        loop.runAndWait(() -> {
            try {
                acceptor = new Acceptor(loop, channel, config, handler);
            } catch (IOException stopped) {
                loop.close(channel);
            }
        });
    }

    /** Resets all open connections, and continues to accept new ones. Do not call this while the server is paused. */
    public void resetConnections() {
        loop.runAndWait(loop::resetConnections);
    }

    /**
     * Shuts down gracefully, like SIGTERM: refuses new connections, and asks clients to stop using the open ones.
     * Requests in progress have {@code grace} to finish before their connections are closed.
     *
     * <p>The thread runs until {@link #stop}. Do not call this while the server is paused.
     */
    public void shutDown(Duration grace) {
        loop.runAndWait(() -> {
            acceptor.close();
            loop.connections().forEach(Connection::goAway);
        });
        loop.schedule(grace, () -> loop.connections().forEach(Connection::close));
    }

    /**
     * Pauses this server, like SIGSTOP. The kernel accepts connections and keeps the bytes that clients send, but the
     * server reads and sends nothing.
     *
     * <p>If called from a callback, the pause starts after the callback. Does nothing if the server is paused or
     * stopped.
     */
    public void pause() {
        loop.pause();
    }

    /**
     * Continues after {@link #pause}, and handles all waiting requests, even if their clients have closed the
     * connection. Does nothing if the server is not paused.
     */
    public void resume() {
        loop.resume();
    }

    /**
     * Stops this server, like SIGKILL, even if it is paused.
     *
     * <p>When this returns, all connections are closed, the port is free and the thread has ended. If called from a
     * callback, the thread ends after the callback. Like the kernel, closes connections with FIN, or with RST if there
     * are unread bytes. Does nothing if the server is stopped.
     */
    public void stop() {
        loop.stop();
    }

    private static ServerSocketChannel bound(InetSocketAddress address) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.bind(address, BACKLOG);
            channel.configureBlocking(false);
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }
}
