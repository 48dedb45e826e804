package dev.pinwheel.etcd.transport.jdk;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.spi.support.TransportFailures;
import java.net.URI;

/**
 * Why a stream or connection failed.
 *
 * @param followsGoAway whether the server sent GOAWAY before the failure
 */
record Failure(Kind kind, Throwable cause, boolean followsGoAway) {

    Failure(Kind kind, Throwable cause) {
        this(kind, cause, false);
    }

    /**
     * Converts this failure to the exception for one request.
     *
     * @param maybeSent whether the server may have accepted the request
     */
    TransportException of(URI asked, boolean maybeSent) {
        if (followsGoAway && !maybeSent) {
            return TransportFailures.afterGoAway(asked, cause);
        }
        return kind == Kind.UNPROCESSED
                ? TransportFailures.refused(asked, maybeSent, cause)
                : TransportFailures.failed(asked, kind, maybeSent, cause);
    }
}
