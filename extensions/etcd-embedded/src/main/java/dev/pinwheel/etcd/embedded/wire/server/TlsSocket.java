package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** A TLS socket. Reads drive the handshake. */
final class TlsSocket implements NonBlockingSocket {
    private static final byte HANDSHAKE_RECORD = 22;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final SocketChannel channel;
    private final SSLEngine engine;
    private final ByteBuffer received;
    private ByteBuffer toSend;
    private boolean started;
    private boolean failed;
    private boolean hasMore;

    TlsSocket(SocketChannel channel, SSLEngine engine) {
        this.channel = channel;
        this.engine = engine;
        int packet = engine.getSession().getPacketBufferSize();
        this.received = ByteBuffer.allocate(packet);
        this.toSend = ByteBuffer.allocate(packet).flip();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        if (failed) {
            return channel.read(received.clear()) < 0 ? -1 : 0; // Discard all input after a TLS failure.
        }
        int before = into.position();
        int count;
        do {
            count = channel.read(received);
            decrypt(into);
        } while (count > 0 && !failed && !hasMore && !isBlocked());
        if (into.position() > before) {
            return into.position() - before;
        }
        return count < 0 || failed || engine.isInboundDone() ? -1 : 0;
    }

    @Override
    public boolean hasMore() {
        return hasMore;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        flush();
        while (!isBlocked() && bytes.hasRemaining() && !isAwaitingClient()) {
            if (engine.isOutboundDone()) {
                throw new IOException("ended by the client");
            }
            encrypt(bytes);
        }
    }

    @Override
    public void flush() throws IOException {
        if (toSend.hasRemaining()) {
            channel.write(toSend);
        }
    }

    @Override
    public boolean isBlocked() {
        return toSend.hasRemaining();
    }

    @Override
    public Optional<X509Certificate> clientCertificate() {
        if (!engine.getNeedClientAuth()) {
            return Optional.empty();
        }
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .filter(X509Certificate.class::isInstance)
                    .map(X509Certificate.class::cast)
                    .findFirst();
        } catch (SSLPeerUnverifiedException handshakeNotComplete) {
            return Optional.empty();
        }
    }

    @Override
    public String applicationProtocol() {
        return Objects.requireNonNullElse(engine.getApplicationProtocol(), "");
    }

    @Override
    public void endOutput() throws IOException {
        engine.closeOutbound();
        boolean more = true;
        while (more && !isBlocked() && !engine.isOutboundDone()) {
            more = encrypt(EMPTY);
        }
        channel.shutdownOutput();
    }

    private void decrypt(ByteBuffer into) throws IOException {
        hasMore = false;
        received.flip();
        try {
            requireTls();
            boolean more = true;
            while (more) {
                more = processNext(into);
            }
        } catch (SSLException _) {
            // Send the alert and keep the socket open. If it were closed now, the client might never read the alert.
            failed = true;
            sendAlert();
        } finally {
            received.compact();
        }
    }

    /** Handles one step of the handshake or one record, and returns whether there may be another. */
    private boolean processNext(ByteBuffer into) throws IOException {
        HandshakeStatus handshake = engine.getHandshakeStatus();
        if (handshake == HandshakeStatus.NEED_TASK) {
            runTasks();
            return true;
        }
        if (handshake == HandshakeStatus.NEED_WRAP) {
            flush();
            return !isBlocked() && !engine.isOutboundDone() && encrypt(EMPTY);
        }
        SSLEngineResult result = engine.unwrap(received, into);
        hasMore = result.getStatus() == Status.BUFFER_OVERFLOW;
        return result.getStatus() == Status.OK;
    }

    // Like etcd, drops the connection without a response if the client is not speaking TLS.
    private void requireTls() throws IOException {
        if (!started && received.hasRemaining()) {
            started = true;
            if (received.get(received.position()) != HANDSHAKE_RECORD) {
                throw new IOException("not TLS");
            }
        }
    }

    private void sendAlert() {
        try {
            boolean more = true;
            while (more && !isBlocked() && engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                more = encrypt(EMPTY);
            }
        } catch (IOException gone) {
            // The client has closed the connection.
        }
    }

    private void runTasks() {
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    private boolean isAwaitingClient() {
        HandshakeStatus handshake = engine.getHandshakeStatus();
        return handshake == HandshakeStatus.NEED_UNWRAP || handshake == HandshakeStatus.NEED_TASK;
    }

    /** Encrypts one record, and returns whether to try another. The previous record must have been sent. */
    private boolean encrypt(ByteBuffer bytes) throws IOException {
        SSLEngineResult result = wrap(bytes);
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            toSend = ByteBuffer.allocate(2 * toSend.capacity()).flip();
            return true;
        }
        flush();
        return result.bytesProduced() > 0;
    }

    private SSLEngineResult wrap(ByteBuffer bytes) throws SSLException {
        toSend.clear();
        try {
            return engine.wrap(bytes, toSend);
        } finally {
            toSend.flip(); // Leaves the buffer empty if wrap() threw.
        }
    }
}
