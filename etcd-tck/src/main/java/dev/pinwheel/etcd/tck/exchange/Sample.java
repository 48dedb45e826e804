package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.tck.exchange.Setup.Protocol;
import dev.pinwheel.etcd.tck.server.Http2Limits;
import java.util.List;

/**
 * The exchanges between one transport and one server.
 *
 * @param limits those of the server, if the protocol is HTTP/2
 * @param rounds run one after the other. The exchanges of a round run at the same time
 */
public record Sample(Setup setup, Http2Limits limits, List<List<ExchangeScript>> rounds) {

    /** Returns how many exchanges a new transport must be able to keep open at once. */
    int capacity() {
        // If the limit falls, a request may already have its connection, and wait there.
        boolean limitFalls = limits.later().streams() < limits.first().streams();
        if (!setup.hasOneConnection() && (setup.protocol() == Protocol.HTTP_1 || !limitFalls)) {
            return Integer.MAX_VALUE;
        }
        return setup.protocol() == Protocol.GRPC ? limits.minStreams() : 1;
    }
}
