package dev.pinwheel.etcd.tck.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;

/** A socket that presents a sequence of HTTP/2 streams to a script as one HTTP/1.1 connection. */
final class StreamSocket extends Socket {
    private static final ByteBuffer END = ByteBuffer.allocate(0);

    private final Http2Gateway gateway;
    private final BlockingDeque<ByteBuffer> arriving = new LinkedBlockingDeque<>(); // Only END is empty.
    private final ResponseTranslator response;
    private volatile int stream;
    private volatile boolean isIdle;
    private volatile boolean isReset;
    private volatile boolean isEnded;

    StreamSocket(Http2Gateway gateway) {
        this.gateway = gateway;
        this.response = new ResponseTranslator(gateway);
    }

    /** Passes a request to the script. Returns false if the script has ended meanwhile. */
    synchronized boolean begin(int newStream, byte[] request) {
        if (isClosed()) {
            return false;
        }
        isIdle = false;
        stream = newStream;
        response.begin(newStream, request[0] == 'H');
        arriving.add(ByteBuffer.wrap(request));
        return true;
    }

    /** Adds a chunk to the body of the request. An empty chunk ends the body. */
    void addChunk(byte[] bytes) {
        String chunk = Integer.toHexString(bytes.length) + "\r\n" + new String(bytes, ISO_8859_1) + "\r\n";
        arriving.add(ByteBuffer.wrap(chunk.getBytes(ISO_8859_1)));
    }

    /** Whether the script has answered its last request, and can take another. */
    boolean isIdle() {
        return isIdle && !isClosed();
    }

    /** Signals the end of input to the script. */
    void endByClient() {
        isIdle = false;
        gateway.forget(this);
        isEnded = true;
        arriving.add(END);
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int start, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                ByteBuffer next = take();
                if (!next.hasRemaining()) {
                    arriving.addFirst(END);
                    return -1;
                }
                int count = Math.min(length, next.remaining());
                next.get(into, start, count);
                if (next.hasRemaining()) {
                    arriving.addFirst(next);
                }
                return count;
            }
        };
    }

    private ByteBuffer take() throws IOException {
        try {
            return arriving.take();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw new IOException("the server is closed", closed);
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int next) throws IOException {
                write(new byte[] {(byte) next}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int start, int length) throws IOException {
                if (isEnded) {
                    throw new IOException("the client has ended the stream");
                }
                isIdle = response.add(bytes, start, length);
            }
        };
    }

    @Override
    public void setTcpNoDelay(boolean on) {
        // The connection of the gateway has its own options.
    }

    @Override
    public void setSendBufferSize(int size) {
        // As above.
    }

    @Override
    public void setSoLinger(boolean on, int linger) {
        isReset = on && linger == 0;
    }

    @Override
    public synchronized void close() throws IOException {
        if (!isClosed()) {
            super.close();
            gateway.forget(this);
            response.close(stream, isReset);
        }
    }
}
