package dev.pinwheel.etcd.spi;

/** An optional feature of a transport. Later versions may add constants, so a switch needs a default. */
public enum Capability {
    /** Speaks HTTP/2 with {@link Http2#NEGOTIATE}, if the server agrees by ALPN. */
    HTTP2,

    /**
     * Uses one thread for each open exchange. Without this capability, 1,000 waiting exchanges use at most 256 threads.
     */
    THREAD_PER_EXCHANGE,

    /** Implements {@link Transport#executeOnCaller}. */
    CALLER_RUNS,

    /**
     * Does what gRPC needs: HTTP/2 without an upgrade, trailers, and {@linkplain HttpRequest.Builder#openBody() open
     * request bodies}.
     */
    GRPC,

    /** Connects each request as its {@linkplain HttpRequest#route() route} says. */
    ROUTES,

    /** Applies {@link TransportConfig#serverName()}. A client with that option refuses other transports. */
    SERVER_NAME
}
