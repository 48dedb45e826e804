package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** A socket without TLS. */
final class PlainSocket implements NonBlockingSocket {
    private final SocketChannel channel;
    private boolean blocked;

    PlainSocket(SocketChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return channel.read(into);
    }

    @Override
    public boolean hasMore() {
        return false;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        channel.write(bytes);
        blocked = bytes.hasRemaining();
    }

    @Override
    public void flush() {
        // This class buffers nothing.
    }

    @Override
    public boolean isBlocked() {
        return blocked;
    }

    @Override
    public Optional<X509Certificate> clientCertificate() {
        return Optional.empty();
    }

    @Override
    public String applicationProtocol() {
        return "";
    }

    @Override
    public void endOutput() throws IOException {
        channel.shutdownOutput();
    }
}
