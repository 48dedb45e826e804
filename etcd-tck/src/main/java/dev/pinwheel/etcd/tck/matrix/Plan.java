package dev.pinwheel.etcd.tck.matrix;

/** The body sizes of a call, and the point at which the server holds it until the test resumes it. */
record Plan(Hold hold, int requestBytes, int responseBytes, boolean hasOpenBody, boolean hasDemand) {
    private static final int SMALL = 1_000;

    enum Hold {
        NONE,
        /** The server does not refill the stream's flow-control window. */
        WINDOW,
        /** The server stops reading from the connection after the request headers. */
        SOCKET,
        RESPONSE_HEADERS,
        /** The server sends everything except the last byte of the response. */
        RESPONSE_END
    }

    static Plan holding(Hold hold) {
        return new Plan(hold, SMALL, SMALL, false, true);
    }

    Plan withRequest(int bytes) {
        return new Plan(hold, bytes, responseBytes, hasOpenBody, hasDemand);
    }

    Plan withOpenBody() {
        return new Plan(hold, requestBytes, responseBytes, true, hasDemand);
    }

    Plan withUndemandedResponse(int bytes) {
        return new Plan(hold, requestBytes, bytes, hasOpenBody, false);
    }
}
