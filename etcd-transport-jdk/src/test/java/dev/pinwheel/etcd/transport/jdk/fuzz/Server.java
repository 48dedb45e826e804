package dev.pinwheel.etcd.transport.jdk.fuzz;

import static dev.pinwheel.etcd.transport.jdk.fuzz.StrictServer.require;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The server side of one connection. It reads only on request, and passes frames to {@link StrictServer} for checking.
 */
final class Server implements Closeable {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    final StrictServer model;
    private final Socket socket;
    private final DataInputStream in;

    /** Accepts a connection, and reads the client's preface. */
    Server(ServerSocket listening, List<Call> calls) throws IOException {
        model = new StrictServer(calls);
        listening.setSoTimeout(Client.TIMEOUT_SECONDS * 1_000);
        socket = listening.accept();
        socket.setSoTimeout(Client.TIMEOUT_SECONDS * 1_000);
        socket.setTcpNoDelay(true);
        socket.setSoLinger(true, 0); // Avoid TIME_WAIT, or a long run would exhaust the local ports.
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        require(new String(in.readNBytes(PREFACE.length()), US_ASCII).equals(PREFACE), "the preface comes first");
        model.received(read());
    }

    /** Sends the server's preface. */
    void begin(Frame settings) throws IOException {
        send(settings);
        send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]));
    }

    void send(Frame frame) throws IOException {
        model.sent(frame);
        write(frame.encoded());
    }

    /** Sends raw bytes without recording them in {@link #model}. */
    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void ping() throws IOException {
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(model.pings).array();
        send(new Frame(Frame.PING, 0, Frame.CONNECTION, payload));
    }

    /** Sends a PING and reads until its ACK arrives, which proves that the client has processed all earlier frames. */
    void catchUp() throws IOException {
        ping();
        while (model.pingAcks < model.pings) {
            Frame frame = read();
            model.received(frame);
            if (frame.type() == Frame.SETTINGS && !frame.hasFlag(Frame.ACK)) {
                send(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]));
            }
        }
        require(model.isEverythingAcknowledged(), "settings are acknowledged before a later ping");
    }

    /** Shuts down the output, and reads until the client closes the connection. */
    void hangUp(Consumer<Frame> reader) throws IOException {
        try {
            socket.shutdownOutput();
            while (true) {
                reader.accept(read());
            }
        } catch (EOFException | SocketException closed) {
            // The client has closed the connection, as expected.
        }
    }

    private Frame read() throws IOException {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = new byte[lengthAndType >>> Byte.SIZE];
        in.readFully(payload);
        return new Frame(lengthAndType & 0xff, flags, stream, payload);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
