package dev.pinwheel.etcd.tck.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.function.Consumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSocket;

/**
 * The server's side of a connection. Every method blocks, and throws an {@link IOException} if the client has closed
 * the connection.
 *
 * <p>Not thread-safe.
 */
public final class ServerConnection {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final Consumer<ReceivedRequest> log;

    ServerConnection(Socket socket, Pacing pacing, Consumer<ReceivedRequest> log) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(pacing.applyTo(socket.getInputStream()), 65_536);
        this.out = pacing.applyTo(socket.getOutputStream());
        this.log = log;
    }

    /** Reads a whole request, and adds it to {@link RawServer#requests}. */
    public ReceivedRequest readRequest() throws IOException {
        ReceivedRequest head = readHead();
        ReceivedRequest request = new ReceivedRequest(head.line(), head.headers(), readBody(head));
        log.accept(request);
        return request;
    }

    /** Reads a request up to its body. */
    public ReceivedRequest readHead() throws IOException {
        StringBuilder head = new StringBuilder();
        do {
            head.append(readLine()).append("\r\n");
        } while (head.length() < 4 || !head.substring(head.length() - 4).equals("\r\n\r\n"));
        return ReceivedRequest.of(head.toString(), "");
    }

    /** Reads the body that follows a head. */
    public String readBody(ReceivedRequest request) throws IOException {
        boolean chunked = request.headers().first("Transfer-Encoding").isPresent();
        if (!chunked) {
            String length = request.headers().first("Content-Length").orElse("0");
            return new String(read(Integer.parseInt(length)), ISO_8859_1);
        }
        StringBuilder body = new StringBuilder();
        int size;
        do {
            size = Integer.parseInt(readLine(), 16);
            body.append(new String(read(size), ISO_8859_1));
            readLine();
        } while (size > 0);
        return body.toString();
    }

    public String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = readByte(); b != '\n'; b = readByte()) {
            line.append((char) b);
        }
        return line.toString().stripTrailing();
    }

    public InputStream input() {
        return in;
    }

    public int readByte() throws IOException {
        int b = in.read();
        if (b < 0) {
            throw new EOFException();
        }
        return b;
    }

    public byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    public void write(String text) throws IOException {
        write(text.getBytes(ISO_8859_1));
    }

    public void write(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Waits until the client closes the connection, and then throws. */
    public void stall() throws IOException {
        while (true) {
            readByte();
        }
    }

    /** Makes the kernel's send buffer small. */
    public void shrinkSendBuffer() throws IOException {
        socket.setSendBufferSize(8_192);
    }

    /** Lets the connection end with RST when the script returns. */
    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
    }

    /** Ends the connection with RST now. Any thread may call this. */
    public void abort() throws IOException {
        try (socket) {
            reset();
        }
    }

    /** Sends FIN, but can still read. Any thread may call this. */
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Returns a TLS connection on top of this one, which must not have been read from. */
    public ServerConnection startTls(TlsOptions tls) throws IOException {
        return new ServerConnection(tls.wrap(socket), Pacing.EVEN, log);
    }

    /** Returns the name that the client has indicated (SNI), or "". */
    public String serverName() throws IOException {
        SSLSocket encrypted = (SSLSocket) socket;
        encrypted.startHandshake();
        return ((ExtendedSSLSession) encrypted.getSession())
                .getRequestedServerNames().stream()
                        .map(name -> new String(name.getEncoded(), ISO_8859_1))
                        .findFirst()
                        .orElse("");
    }

    /** Returns the protocol that ALPN selected, or "". */
    public String negotiated() throws IOException {
        SSLSocket encrypted = (SSLSocket) socket;
        encrypted.startHandshake();
        return encrypted.getApplicationProtocol();
    }
}
