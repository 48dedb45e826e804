package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.Waits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** An HTTP client on a raw socket. It represents data as ISO 8859-1 strings, with one character per byte. */
public final class RawClient implements AutoCloseable {
    public static final String GET = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final int MAX_MILLIS = (int) Waits.LIMIT.toMillis();
    private static final String RESET = "<reset>";
    private static final String END = "<end>";

    private final Socket socket;
    private final InputStream in;

    RawClient(HttpServer server) throws IOException {
        this(new Socket(server.address().getAddress(), server.address().getPort()));
    }

    public RawClient(URI member) throws IOException {
        this(new Socket(member.getHost(), member.getPort()));
    }

    public RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(MAX_MILLIS);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects and returns {@link #rest()}. Also handles a reset that arrives while the socket is still connecting. */
    public static String connectAndRead(int port) throws IOException {
        try (RawClient client = new RawClient(new Socket(InetAddress.getLoopbackAddress(), port))) {
            return client.rest();
        } catch (ConnectException refused) {
            throw refused;
        } catch (SocketException reset) {
            return RESET;
        }
    }

    public void send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    public void get(String target) throws IOException {
        send("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
    }

    public void put(String target, String form) throws IOException {
        putHead(target, form.length(), "");
        send(form);
    }

    /** Sends the request line and headers for a PUT. Each extra header in {@code headers} must end with CRLF. */
    public void putHead(String target, int length, String headers) throws IOException {
        send("PUT " + target + " HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-www-form-urlencoded\r\n" + headers
                + "Content-Length: " + length + "\r\n\r\n");
    }

    void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Reads up to and including the given string. */
    public String readThrough(String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end, Math.max(0, read.length() - end.length())) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("ended after: " + read);
            }
            read.append((char) next);
        }
        return read.toString();
    }

    public String read(int count) throws IOException {
        return new String(in.readNBytes(count), StandardCharsets.ISO_8859_1);
    }

    /** Reads one response using its Content-Length, and strips the carriage returns from its headers. */
    public String readResponse() throws IOException {
        String head = readThrough("\r\n\r\n");
        int at = head.indexOf("Content-Length: ");
        int length = at < 0 ? 0 : Integer.parseInt(head.substring(at + 16, head.indexOf('\r', at)));
        return head.replace("\r", "") + read(length);
    }

    /** Reads a response, and returns its status line and body, such as {@code 200 OK|body}. */
    public String answer() throws IOException {
        String response = readResponse();
        String status = response.substring("HTTP/1.1 ".length(), response.indexOf('\n'));
        return status + "|" + response.substring(response.indexOf("\n\n") + 2);
    }

    /** Reads a response, and returns its status. */
    public int readStatus() throws IOException {
        return Integer.parseInt(answer(), 0, 3, 10);
    }

    /** Reads until the connection closes, and returns the data followed by {@code <end>} or {@code <reset>}. */
    public String rest() throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        String end = END;
        try {
            for (int next = in.read(); next >= 0; next = in.read()) {
                read.write(next);
            }
        } catch (SocketTimeoutException open) {
            throw open;
        } catch (IOException reset) {
            end = RESET;
        }
        return read.toString(StandardCharsets.ISO_8859_1) + end;
    }

    /** Returns true if the connection stays open and no data arrives within the given time. */
    public boolean isSilentFor(int millis) throws IOException {
        socket.setSoTimeout(millis);
        try {
            in.mark(1);
            in.read();
            in.reset();
            return false;
        } catch (SocketTimeoutException silent) {
            return true;
        } catch (IOException reset) {
            return false;
        } finally {
            socket.setSoTimeout(MAX_MILLIS);
        }
    }

    public boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    int localPort() {
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
