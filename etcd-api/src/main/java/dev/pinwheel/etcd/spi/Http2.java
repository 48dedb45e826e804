package dev.pinwheel.etcd.spi;

/** When a transport uses HTTP/2. */
public enum Http2 {
    /** Never uses HTTP/2. */
    OFF,

    /** Uses HTTP/2 over https if the server selects it through ALPN. */
    NEGOTIATE,

    /**
     * Always uses HTTP/2. Over http, the transport starts it without an upgrade (h2c). Over https, exchanges fail
     * unless the server selects HTTP/2 through ALPN. Only for transports that declare {@link Capability#GRPC}.
     */
    PRIOR_KNOWLEDGE
}
