package dev.pinwheel.etcd.transport.jdk.fuzz;

import dev.pinwheel.etcd.spi.Headers;

/** The server-side state of one stream. */
final class ServerStream {
    final int id;
    final Call call;

    // Request state.
    long requestWindow;
    long requestBytes;
    boolean isRequestEnded;
    boolean isResetByClient;

    // Response state.
    long responseWindow;
    long responseBytes;
    boolean hasHead;
    Headers head = Headers.none();
    Headers trailers = Headers.none();
    boolean isResponseEnded;
    boolean isResetByServer;

    /** Once the client has acknowledged this many pings, it must know that the server has ended the stream. */
    long endKnownAtPing = Long.MAX_VALUE;

    ServerStream(int id, Call call) {
        this.id = id;
        this.call = call;
    }

    boolean mayRespond() {
        return !isResponseEnded && !isResetByServer && !isResetByClient;
    }

    /** Returns whether the stream counts toward MAX_CONCURRENT_STREAMS. */
    boolean isOpen() {
        return !isResetByServer && !isResetByClient && !(isRequestEnded && isResponseEnded);
    }

    /** Checks that the call is not reported as unprocessed if the server may have processed it. */
    void verifyProof(int lastStreamOfGoAway) {
        boolean mayHaveActed = id <= lastStreamOfGoAway && (isRequestEnded || call.request.hasOpenBody());
        if (mayHaveActed && call.failure != null && call.failure.provesUnprocessed()) {
            throw new AssertionError("the server may have processed " + call);
        }
    }
}
