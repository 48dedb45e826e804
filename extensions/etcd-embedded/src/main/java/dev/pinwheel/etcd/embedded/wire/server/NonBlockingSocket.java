package dev.pinwheel.etcd.embedded.wire.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Reads and writes the bytes of a connection, with or without TLS. Never blocks. Used on the server's thread only. */
sealed interface NonBlockingSocket permits PlainSocket, TlsSocket {

    /** Reads the available bytes. Returns how many were read, or -1 at the end of the stream. */
    int read(ByteBuffer into) throws IOException;

    /** Returns whether TLS input is still buffered. The selector does not report it, so the caller must read again. */
    boolean hasMore();

    /** Writes as many bytes as possible. */
    void write(ByteBuffer bytes) throws IOException;

    /** Writes bytes that are encrypted but not sent. */
    void flush() throws IOException;

    /** Returns whether output is blocked until the socket becomes writable. */
    boolean isBlocked();

    /** Returns the client's certificate; empty if the server does not require one. */
    Optional<X509Certificate> clientCertificate();

    /** Returns the protocol negotiated by ALPN, or an empty string. */
    String applicationProtocol();

    /** Shuts down the sending side of the connection. */
    void endOutput() throws IOException;
}
