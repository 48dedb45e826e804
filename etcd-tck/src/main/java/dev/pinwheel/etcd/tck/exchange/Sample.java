package dev.pinwheel.etcd.tck.exchange;

import dev.pinwheel.etcd.spi.Http2;
import dev.pinwheel.etcd.tck.exchange.Setup.Protocol;
import dev.pinwheel.etcd.tck.server.Host;
import dev.pinwheel.etcd.tck.server.Http2Limits;
import dev.pinwheel.etcd.tck.server.Pacing;
import java.util.ArrayList;
import java.util.List;

/**
 * The exchanges between one transport and one server.
 *
 * @param limits the server's limits, if the protocol is HTTP/2
 * @param rounds run one after the other. The exchanges of a round run at the same time
 */
public record Sample(
        Setup setup, Host host, Http2Limits limits, Options options, Pacing pacing, List<List<ExchangeScript>> rounds) {

    /** Returns the option that selects the sample's protocol. */
    public Http2 http2() {
        return setup.protocol().option();
    }

    /** Returns how many exchanges a new transport must be able to keep open at once. */
    int capacity() {
        if (setup.protocol() != Protocol.GRPC) {
            return setup.hasOneConnection() ? 1 : Integer.MAX_VALUE;
        }
        // If the stream limit drops, a request may stay queued on the connection that it was assigned to.
        boolean limitFalls = limits.later().streams() < limits.first().streams();
        return setup.hasOneConnection() || limitFalls ? limits.minStreams() : Integer.MAX_VALUE;
    }

    /** Returns the setup, and then one line for each exchange. */
    @Override
    public String toString() {
        List<String> lines = new ArrayList<>(List.of(setup + ", host " + host, options.toString(), pacing.toString()));
        if (setup.protocol() != Protocol.HTTP_1) {
            lines.add(limits.toString());
        }
        int number = 0;
        for (int round = 0; round < rounds.size(); round++) {
            for (ExchangeScript script : rounds.get(round)) {
                number++;
                lines.add("exchange " + number + " in round " + (round + 1) + ": " + ScriptText.of(script));
            }
        }
        return String.join("\n  ", lines);
    }
}
