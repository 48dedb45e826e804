package dev.pinwheel.etcd.embedded.wire.server;

import dev.pinwheel.etcd.embedded.tls.ServerTls;
import dev.pinwheel.etcd.embedded.version.EtcdVersion;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a server. Start with {@link #named}.
 *
 * @param threadPrefix the prefix of the server thread's name
 * @param tls empty for cleartext
 * @param maxBodyBytes the maximum request body size; {@link Handler#bodyTooLarge} handles larger bodies
 * @param maxPendingBytes how many bytes a {@link ResponseStream} may queue for a slow client before the connection, or
 *     the HTTP/2 stream, is reset
 * @param http2 empty if the server speaks only HTTP/1.1
 */
public record ServerConfig(
        String threadPrefix, Optional<ServerTls> tls, int maxBodyBytes, int maxPendingBytes, Optional<Http2> http2) {

    /**
     * The server's HTTP/2 configuration.
     *
     * @param release the etcd version whose SETTINGS the server sends
     * @param calls handles gRPC calls. With TLS, all other requests go to the {@link Handler} for HTTP/1.1
     */
    public record Http2(EtcdVersion release, StreamHandler calls) {}

    private static final String HTTP_1_1 = "http/1.1";
    // Like etcd, the server resets a cleartext connection whose first line is longer than this.
    private static final int MAX_FIRST_LINE = 4_094;
    private static final int MAX_HEAD = (1 << 20) + 4_096;

    /** Returns a configuration with the limits of etcd, without TLS. */
    public static ServerConfig named(String threadPrefix) {
        return new ServerConfig(threadPrefix, Optional.empty(), 10 * (1 << 20), 64 * (1 << 20), Optional.empty());
    }

    /** Returns this configuration with TLS. */
    public ServerConfig withTls(ServerTls how) {
        return new ServerConfig(threadPrefix, Optional.of(how), maxBodyBytes, maxPendingBytes, http2);
    }

    /** Returns a copy with the given request body limit. */
    public ServerConfig withMaxBodyBytes(int bytes) {
        return new ServerConfig(threadPrefix, tls, bytes, maxPendingBytes, http2);
    }

    /** Returns a copy with the given limit on bytes queued for a slow client. */
    public ServerConfig withMaxPendingBytes(int bytes) {
        return new ServerConfig(threadPrefix, tls, maxBodyBytes, bytes, http2);
    }

    /** Returns this configuration with HTTP/2 on the same port. */
    public ServerConfig withHttp2(EtcdVersion release, StreamHandler calls) {
        return new ServerConfig(
                threadPrefix, tls, maxBodyBytes, maxPendingBytes, Optional.of(new Http2(release, calls)));
    }

    /** Returns the server's ALPN protocols, in order of preference. */
    List<String> protocols() {
        return http2.isPresent() ? List.of(VersionNegotiation.HTTP_2, HTTP_1_1) : List.of(HTTP_1_1);
    }

    /** Returns the session for a new connection. */
    Session newSession(Connection connection, Handler handler) {
        if (http2.isEmpty()) {
            return newHttp1Session(connection, handler);
        }
        return new VersionNegotiation(
                connection,
                tls.isPresent(),
                () -> newHttp1Session(connection, handler),
                () -> newHttp2Session(connection, handler, http2.get()));
    }

    private Http1Session newHttp1Session(Connection connection, Handler handler) {
        RequestParser parser = tls.isPresent()
                ? RequestParser.ofTls(MAX_HEAD, maxBodyBytes)
                : RequestParser.ofCleartext(MAX_FIRST_LINE, MAX_HEAD, maxBodyBytes);
        return new Http1Session(connection, handler, parser);
    }

    private Http2Session newHttp2Session(Connection connection, Handler handler, Http2 how) {
        return new Http2Session(
                connection,
                new Http2Port(how.release(), tls.isPresent()),
                how.calls(),
                new PlainRequests(connection, handler, maxBodyBytes, maxPendingBytes),
                maxPendingBytes);
    }
}
