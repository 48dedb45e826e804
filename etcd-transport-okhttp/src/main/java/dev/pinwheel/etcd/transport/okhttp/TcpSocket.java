package dev.pinwheel.etcd.transport.okhttp;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** A socket with an input for the protocol that it speaks without TLS. Forwards what OkHttp uses. */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // The wrapped socket is safe for use by many threads.
final class TcpSocket extends Socket {
    private final Socket socket;
    private final boolean isHttp2;
    private final Executor threads;
    private final @Nullable InetAddress address; // Replaces the one that OkHttp asks for.
    private @Nullable InputStream input;

    /** A step towards a connection, which may block. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    TcpSocket(Socket socket, boolean isHttp2, Executor threads, @Nullable InetAddress address) {
        this.address = address;
        this.socket = socket;
        this.isHttp2 = isHttp2;
        this.threads = threads;
    }

    /** Takes a step. An interrupt ends the wait for it, and closes the socket, which no other exchange uses yet. */
    void interruptibly(Step step) throws IOException {
        if (!isHttp2) {
            step.run(); // The socket of a channel does all this.
            return;
        }
        FutureTask<Boolean> taken = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        try {
            threads.execute(taken);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            throw new IOException("there is no thread to connect with", noThread); // Then OkHttp closes the socket.
        }
        try {
            taken.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            socket.close();
            throw new InterruptedIOException("interrupted before the connection was ready");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException known ? known : new IOException(failed.getCause());
        }
    }

    /** Returns the wrapped socket, with the plain input. */
    Socket unwrapped() {
        return socket;
    }

    /** Returns the same input each time. */
    @Override
    public synchronized InputStream getInputStream() throws IOException {
        if (input == null) {
            InputStream received = socket.getInputStream();
            input = isHttp2 ? new Http2Input(received) : new Http1Input(received);
        }
        return input;
    }

    @Override
    public void connect(SocketAddress endpoint, int millis) throws IOException {
        SocketAddress chosen = address != null && endpoint instanceof InetSocketAddress asked
                ? new InetSocketAddress(address, asked.getPort())
                : endpoint;
        interruptibly(() -> socket.connect(chosen, millis));
    }

    @Override
    public SocketChannel getChannel() {
        return socket.getChannel();
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return socket.getOutputStream();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    @Override
    public void shutdownInput() throws IOException {
        socket.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public boolean isConnected() {
        return socket.isConnected();
    }

    @Override
    public boolean isClosed() {
        return socket.isClosed();
    }

    @Override
    public boolean isInputShutdown() {
        return socket.isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return socket.isOutputShutdown();
    }

    @Override
    public void setSoTimeout(int millis) throws SocketException {
        socket.setSoTimeout(millis);
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return socket.getSoTimeout();
    }

    @Override
    public InetAddress getInetAddress() {
        return socket.getInetAddress();
    }

    @Override
    public int getPort() {
        return socket.getPort();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return socket.getRemoteSocketAddress();
    }

    @Override
    public String toString() {
        return socket.toString();
    }
}
