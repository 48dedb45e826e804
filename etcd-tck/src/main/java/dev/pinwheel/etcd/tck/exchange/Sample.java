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
        if (setup.protocol() != Protocol.GRPC) {
            return setup.hasOneConnection() ? 1 : Integer.MAX_VALUE;
        }
        // If the limit falls, a request may already have its connection, and wait there.
        boolean limitFalls = limits.later().streams() < limits.first().streams();
        return setup.hasOneConnection() || limitFalls ? limits.minStreams() : Integer.MAX_VALUE;
    }
}
