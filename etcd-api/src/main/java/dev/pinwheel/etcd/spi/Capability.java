package dev.pinwheel.etcd.spi;

/** An optional feature of a transport. Later versions may add constants, so a switch needs a default. */
public enum Capability {
    /** Speaks HTTP/2 with {@link Http2#NEGOTIATE}, if the server agrees by ALPN. */
    HTTP2,

    /**
     * Uses one thread for each open exchange. Without this capability, 1,000 waiting exchanges use at most 256 threads.
     *
     * <p>With this capability, a virtual thread's v3 calls use {@link Transport#execute}, unless the transport
     * {@linkplain Transport#runsApplicationCode runs application code}.
     */
    THREAD_PER_EXCHANGE,

    /**
     * Implements {@link Transport#executeOnCaller}.
     *
     * <p>This lets a blocking call run its exchange on the calling thread. Use {@code ExchangeThread} to implement it.
     */
    CALLER_RUNS,

    /**
     * Supports what gRPC needs: trailers, HTTP/2 with prior knowledge, and {@linkplain HttpRequest.Builder#openBody()
     * open request bodies}.
     */
    GRPC,

    /**
     * Chooses each request's connection according to its {@linkplain HttpRequest#route() route}.
     *
     * <p>This lets the client choose among a host's addresses, and abandon an unresponsive connection. Get each
     * request's connection pool from {@code RoutePools.use}. If the route has an address, connect to it without
     * resolving the hostname.
     */
    ROUTES,

    /**
     * Applies {@link TransportConfig#serverName()}. If that option is set, the client rejects transports without this
     * capability.
     *
     * <p>This enables {@code Tls.withServerName}, for servers whose certificate doesn't name the host in the URL.
     * Instead of the host, pass {@code config.serverName().orElse(host)} to the TLS engine, {@code ServerNames} and
     * {@code CertificateNames}.
     */
    SERVER_NAME
}
