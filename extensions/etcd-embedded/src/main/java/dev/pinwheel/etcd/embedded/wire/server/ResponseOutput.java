package dev.pinwheel.etcd.embedded.wire.server;

/** Writes one exchange's response, using the request's HTTP version. Thread-safe. */
interface ResponseOutput {

    /** Sends a complete response. */
    void send(ServerExchange exchange, ResponseHead head, byte[] body);

    /** Sends the head of a response, and returns the output for its body. */
    Body open(ServerExchange exchange, ResponseHead head);

    /** Sends the body of a response. Thread-safe. */
    interface Body {

        /** Sends a copy of these bytes. */
        void send(byte[] bytes, Runnable onSent);

        void end();
    }
}
