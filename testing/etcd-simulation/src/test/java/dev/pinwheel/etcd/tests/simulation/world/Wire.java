package dev.pinwheel.etcd.tests.simulation.world;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

/** Delivers the two directions of one exchange, each in order and with its latency. */
final class Wire {
    private static final int PREFIX_LENGTH = 5;

    private final Network network;
    private final Scheduler scheduler;
    private final Dice dice;
    private final Connection connection;
    private final SimulatedExchange exchange;
    private String name;
    private long lastToMember;
    private long lastToClient;

    Wire(Network network, Connection connection, SimulatedExchange exchange) {
        this.network = network;
        this.scheduler = network.scheduler();
        this.dice = network.dice();
        this.connection = connection;
        this.exchange = exchange;
        this.name = exchange.method();
    }

    /** Sets the name of the exchange in the trace. */
    void name(String other) {
        name = other;
    }

    void toMember(Duration delay, Runnable arrival) {
        lastToMember = Math.max(
                lastToMember,
                scheduler.nanos()
                        + dice.latency().plus(delay).plus(network.distance()).toNanos());
        network.arriveAt(
                lastToMember, () -> connection.carry(() -> connection.member().run(arrival)));
    }

    void delayResponse(Duration delay) {
        lastToClient = Math.max(lastToClient, scheduler.nanos() + delay.toNanos());
    }

    /** Delivers a message to the client, at times in two parts. */
    void message(byte[] message, String description) {
        scheduler.trace().mix(Arrays.hashCode(message));
        byte[] framed = frame(message);
        int cut = dice.oneIn(4) ? dice.below(framed.length) : 0;
        if (cut > 0) {
            toClient("", () -> exchange.data(Arrays.copyOf(framed, cut)));
        }
        toClient(description, () -> exchange.data(Arrays.copyOfRange(framed, cut, framed.length)));
    }

    void halfOf(byte[] message) {
        byte[] framed = frame(message);
        toClient("half a message", () -> exchange.data(Arrays.copyOf(framed, framed.length / 2)));
    }

    /** Delivers something to the client. The trace has no line for an empty description. */
    void toClient(String description, Runnable arrival) {
        delayResponse(dice.latency());
        scheduler.at(
                lastToClient,
                () -> connection.carry(() -> {
                    if (!description.isEmpty() && !exchange.hasEnded()) {
                        scheduler.trace().add(name + " " + connection.client() + " gets: " + description);
                    }
                    arrival.run();
                }));
    }

    static byte[] frame(byte[] message) {
        return ByteBuffer.allocate(PREFIX_LENGTH + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }
}
