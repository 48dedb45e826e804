package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.spi.support.ConnectionSilence;
import dev.pinwheel.etcd.spi.support.IdleChannel;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.Socket;
import javax.net.ssl.SSLSocket;
import org.apache.hc.client5.http.io.ManagedHttpClientConnection;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.NoResponseOutOfOrderStrategy;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.io.HttpMessageParser;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.io.CloseMode;
import org.jspecify.annotations.Nullable;

/**
 * A blocking HTTP/1.1 connection. Unlike HttpClient's own, it rejects truncated responses, is not reused if it has
 * unread bytes, and never logs headers or bodies (T1.6).
 */
final class ClassicConnection extends DefaultBHttpClientConnection implements ManagedHttpClientConnection {
    private final WholeHeads heads;
    private volatile boolean isClosed;

    // Only one exchange at a time uses the connection.
    private long releasedAt;
    private boolean resetsOnClose;

    ClassicConnection(Http1Config limits) {
        this(limits, new WholeHeads(limits));
    }

    private ClassicConnection(Http1Config limits, WholeHeads heads) {
        super(limits, null, null, null, null, NoResponseOutOfOrderStrategy.INSTANCE, null, _ -> heads);
        this.heads = heads;
    }

    /**
     * Whether the server has ended the connection, or has sent bytes that no request had asked for.
     *
     * <p>HttpClient's own check takes a millisecond, and accepts a connection with unread bytes.
     */
    @Override
    public boolean isStale() throws IOException {
        SocketHolder holder = getSocketHolder();
        if (holder == null || heads.hasUnreadBytes()) {
            return true;
        }
        SSLSocket encrypted = holder.getSSLSocket();
        return (encrypted != null && encrypted.getInputStream().available() > 0)
                || !IdleChannel.isUsable(holder.getBaseSocket().getChannel(), System.nanoTime() - releasedAt);
    }

    /**
     * Binds the socket, or closes it if this connection was closed while connecting. HttpClient calls this again with
     * the TLS socket after the handshake.
     */
    @Override
    protected void bind(SocketHolder socket) throws IOException {
        super.bind(socket);
        if (isClosed) {
            super.close(CloseMode.IMMEDIATE);
            throw new InterruptedIOException("the connection was closed while it was being opened");
        }
    }

    /**
     * Makes an interrupt discard an unanswered write. HttpClient resets the connection when it aborts a request, but an
     * interrupt closes the socket before it can.
     */
    @Override
    protected void onRequestSubmitted(ClassicHttpRequest request) {
        setResetOnClose(!request.getMethod().equals("GET"));
    }

    @Override
    protected void onResponseReceived(ClassicHttpResponse response) {
        setResetOnClose(false);
    }

    private void setResetOnClose(boolean resets) {
        SocketHolder holder = getSocketHolder();
        if (holder != null && resets != resetsOnClose) {
            resetsOnClose = resets;
            ConnectionSilence.setResetOnClose(holder.getBaseSocket(), resets);
        }
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        super.close();
    }

    @Override
    public void close(CloseMode mode) {
        isClosed = true;
        super.close(mode);
    }

    @Override
    public @Nullable Socket getSocket() {
        SocketHolder holder = getSocketHolder();
        return holder == null ? null : holder.getSocket();
    }

    @Override
    public void passivate() {
        // No need to reset the socket timeout, because nothing blocks on an idle connection.
        releasedAt = System.nanoTime();
    }

    @Override
    public void activate() {}

    @Override
    protected InputStream createContentInputStream(long length, SessionInputBuffer buffer, InputStream stream) {
        boolean endsWithConnection = length == ContentLengthStrategy.UNDEFINED;
        return super.createContentInputStream(length, buffer, endsWithConnection ? stream : new Endless(stream));
    }

    private static final class WholeHeads implements HttpMessageParser<ClassicHttpResponse> {
        private final DefaultHttpResponseParser parser;
        private @Nullable SessionInputBuffer buffer;

        WholeHeads(Http1Config limits) {
            parser = new DefaultHttpResponseParser(limits);
        }

        boolean hasUnreadBytes() {
            SessionInputBuffer used = buffer;
            return used != null && used.length() > 0;
        }

        @Override
        public @Nullable ClassicHttpResponse parse(SessionInputBuffer input, InputStream stream)
                throws IOException, HttpException {
            buffer = input;
            return parser.parse(input, new Endless(stream));
        }
    }

    /** Throws at EOF, because HttpCore would accept truncated headers or a truncated body as complete. */
    private static final class Endless extends FilterInputStream {
        Endless(InputStream stream) {
            super(stream);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            if (count < 0) {
                throw new ConnectionClosedException("the connection closed before the response was complete");
            }
            return count;
        }
    }
}
