package dev.pinwheel.etcd.transport.okhttp;

import dev.pinwheel.etcd.spi.support.ConnectionSilence;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serial;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a socket so that cleartext input passes through {@link Http1Input} or {@link Http2Input}. Delegates only the
 * methods that OkHttp uses.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // The wrapped socket is safe for use by many threads.
final class TcpSocket extends Socket {
    private static final int CHECK_MILLIS = 50;

    private final Socket socket;
    private final boolean isHttp2;
    private final @Nullable InetAddress address; // If set, overrides the address that OkHttp connects to.
    private final ConnectionSilence silence = new ConnectionSilence();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();
    private @Nullable InputStream input;
    private volatile boolean isWriteWaiting;
    private volatile boolean resetsOnInterrupt;

    TcpSocket(Socket socket, boolean isHttp2, @Nullable InetAddress address) {
        this.address = address;
        this.socket = socket;
        this.isHttp2 = isHttp2;
    }

    /** Returns the underlying socket, whose input is not filtered. */
    Socket unwrapped() {
        return socket;
    }

    /** Called before a request is sent. */
    void onRequest(String method, ScheduledExecutorService timer) {
        silence.onRequest(method);
        if (socket.getChannel() != null && !method.equals("GET")) {
            isWriteWaiting = true;
            scheduleCheck(timer);
        }
    }

    /** Consecutive writes share one timer task, so a quick write costs no system call. */
    @SuppressWarnings("FutureReturnValueIgnored") // After the response, the task does nothing.
    private void scheduleCheck(ScheduledExecutorService timer) {
        if (isCheckScheduled.compareAndSet(false, true)) {
            timer.schedule(() -> checkSilence(timer), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** An interrupt closes the channel without calling {@link #close}, so the option has to be set in advance. */
    private void checkSilence(ScheduledExecutorService timer) {
        isCheckScheduled.set(false);
        if (silence.isSilent()) {
            ConnectionSilence.setResetOnClose(socket, true);
            resetsOnInterrupt = true;
            if (!silence.isSilent()) {
                stopResettingOnInterrupt(); // The response has just arrived.
            }
        } else if (isWriteWaiting && !socket.isClosed()) {
            scheduleCheck(timer);
        }
    }

    private void stopResettingOnInterrupt() {
        if (resetsOnInterrupt) {
            resetsOnInterrupt = false;
            ConnectionSilence.setResetOnClose(socket, false);
        }
    }

    /** Wraps this connection's input, decrypted or not, to notice when the server responds. */
    InputStream observing(InputStream received) {
        return new FilterInputStream(received) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                if (count > 0) {
                    isWriteWaiting = false;
                    silence.onInput();
                    stopResettingOnInterrupt();
                }
                return count;
            }
        };
    }

    /** Resets a silent connection, and prepares any other for a graceful close. */
    void resetIfSilent() throws IOException {
        if (silence.isSilent()) {
            ConnectionSilence.setResetOnClose(socket, true);
            socket.close();
        } else {
            stopResettingOnInterrupt();
        }
    }

    /** Returns the same input each time. */
    @Override
    public synchronized InputStream getInputStream() throws IOException {
        if (input == null) {
            InputStream received = observing(socket.getInputStream());
            input = isHttp2 ? new Http2Input(received) : new Http1Input(received);
        }
        return input;
    }

    @Override
    public void connect(SocketAddress endpoint, int millis) throws IOException {
        SocketAddress chosen = address != null && endpoint instanceof InetSocketAddress asked
                ? new InetSocketAddress(address, asked.getPort())
                : endpoint;
        try {
            socket.connect(chosen, AddressAttempts.shareOf(millis));
        } catch (SocketException failure) {
            throw failure.getClass() == SocketException.class ? new NotConnectedException(failure) : failure;
        }
    }

    /** Distinguishes a failed connect, such as "Network is unreachable", from a failed write on a new connection. */
    private static final class NotConnectedException extends SocketException {
        @Serial
        private static final long serialVersionUID = 1L;

        NotConnectedException(SocketException cause) {
            super(cause.getMessage());
            initCause(cause);
        }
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
        resetIfSilent();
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
