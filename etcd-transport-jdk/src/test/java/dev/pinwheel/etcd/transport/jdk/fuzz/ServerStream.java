package dev.pinwheel.etcd.transport.jdk.fuzz;

import dev.pinwheel.etcd.spi.Headers;

/** What the server knows of one stream. */
final class ServerStream {
    final int id;
    final Call call;

    // The request.
    long requestWindow;
    long requestBytes;
    boolean isRequestEnded;
    boolean isResetByClient;

    // The response.
    long responseWindow;
    long responseBytes;
    boolean hasHead;
    Headers head = Headers.none();
    Headers trailers = Headers.none();
    boolean isResponseEnded;
    boolean isResetByServer;

    /** The client knows that the server has ended the stream when it has answered this many pings. */
    long endKnownAtPing = Long.MAX_VALUE;

    ServerStream(int id, Call call) {
        this.id = id;
        this.call = call;
    }

    boolean mayRespond() {
        return !isResponseEnded && !isResetByServer && !isResetByClient;
    }

    /** Returns whether the stream counts for MAX_CONCURRENT_STREAMS. */
    boolean isOpen() {
        return !isResetByServer && !isResetByClient && !(isRequestEnded && isResponseEnded);
    }

    /** Checks that a failure does not claim "not processed" if the server may have acted. */
    void verifyProof(int lastStreamOfGoAway) {
        boolean mayHaveActed = id <= lastStreamOfGoAway && (isRequestEnded || call.request.hasOpenBody());
        if (mayHaveActed && call.failure != null && call.failure.provesUnprocessed()) {
            throw new AssertionError("the server may have processed " + call);
        }
    }
}
