package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Reads and writes the bytes of a connection, with or without TLS. Never blocks. Used on the server's thread only. */
sealed interface NonBlockingSocket permits PlainSocket, TlsSocket {

    /** Reads the available bytes. Returns -1 after the last one. */
    int read(ByteBuffer into) throws IOException;

    /** Returns whether there are decrypted bytes that no selector reports. */
    boolean hasMore();

    /** Writes as many bytes as possible. */
    void write(ByteBuffer bytes) throws IOException;

    /** Writes bytes that are encrypted but not sent. */
    void flush() throws IOException;

    /** Returns whether the socket must become writable first. */
    boolean isBlocked();

    /** Returns the client's certificate; empty if the server does not require one. */
    Optional<X509Certificate> clientCertificate();

    /** Returns the protocol that the handshake chose by ALPN, or an empty text. */
    String applicationProtocol();

    /** Ends the output. */
    void endOutput() throws IOException;
}
