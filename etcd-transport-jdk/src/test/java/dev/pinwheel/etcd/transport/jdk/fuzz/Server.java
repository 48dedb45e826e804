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

/** The server's end of one connection. Shows all frames to its model. Reads only when the test says so. */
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
        socket.setSoLinger(true, 0); // Otherwise a long run uses up the ports.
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

    /** Sends bytes that the model does not see. */
    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void ping() throws IOException {
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(model.pings).array();
        send(new Frame(Frame.PING, 0, Frame.CONNECTION, payload));
    }

    /** Reads until the client has handled all that the server has sent. */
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

    /** Sends no more, and reads until the client has closed the connection. */
    void hangUp(Consumer<Frame> reader) throws IOException {
        try {
            socket.shutdownOutput();
            while (true) {
                reader.accept(read());
            }
        } catch (EOFException | SocketException closed) {
            // That is the end that this method waits for.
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
