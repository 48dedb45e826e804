package dev.pinwheel.etcd.tests.simulation.world;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** A connection of one client to one member. */
final class Connection {
    private final String client;
    private final Cluster cluster;
    private final Member member;
    private final Set<Relay> relays = new LinkedHashSet<>();
    private final Queue<Runnable> stalled = new ArrayDeque<>();
    private final Link upstream;
    private final Link downstream;
    private final long connectedAt;
    private boolean isSilent;
    private boolean isForgotten;
    private boolean isReset;
    private boolean hasLostMember;
    private boolean hasGoAway;

    Connection(Network network, String client, Cluster cluster, Member member) {
        this.cluster = cluster;
        this.client = client;
        this.member = member;
        this.upstream = new Link(network, client, false);
        this.downstream = new Link(network, client, true);
        this.connectedAt =
                network.scheduler().nanos() + network.timeToConnect(cluster).toNanos();
    }

    /** Returns the time before which nothing leaves for the member. */
    long connectedAt() {
        return connectedAt;
    }

    Link upstream() {
        return upstream;
    }

    Link downstream() {
        return downstream;
    }

    String client() {
        return client;
    }

    Cluster cluster() {
        return cluster;
    }

    Member member() {
        return member;
    }

    boolean acceptsExchanges() {
        return !hasGoAway && !isReset;
    }

    /** Returns whether it is silent, and no probe can show that, because probes use a new connection. */
    boolean isBeyondProbes() {
        return hasGoAway && (isSilent || (member.isGivenUp && (member.isFrozen() || member.isCutOff)));
    }

    boolean isSilent() {
        return isSilent;
    }

    List<Relay> relays() {
        return List.copyOf(relays);
    }

    void add(Relay relay) {
        relays.add(relay);
    }

    void remove(Relay relay) {
        relays.remove(relay);
    }

    /** Delivers something in either direction, now or when the silence ends. */
    void carry(Runnable delivery) {
        if (isSilent && !isReset) { // The client avoids a connection from its reset on, so it has to learn of that.
            stalled.add(delivery);
        } else {
            delivery.run();
        }
    }

    void silence() {
        isSilent = true;
    }

    /** Lets the connection fall silent for good. */
    void forget() {
        isSilent = true;
        isForgotten = true;
    }

    boolean isForgotten() {
        return isForgotten;
    }

    /** Ends the silence without a loss, as TCP does after a short outage. */
    void resume() {
        if (isForgotten) {
            return;
        }
        if (hasLostMember) {
            reset();
        } else {
            deliverStalled();
        }
    }

    /** Resets the connection, but a silent one only when its silence ends. */
    void loseMember() {
        hasLostMember = true;
        if (!isSilent) {
            reset();
        }
    }

    private void deliverStalled() {
        isSilent = false;
        while (!isSilent && !stalled.isEmpty()) {
            stalled.remove().run();
        }
    }

    void goAway() {
        hasGoAway = true;
    }

    /** Ends all exchanges. Requests that are under way may still arrive. */
    void reset() {
        isReset = true;
        relays().forEach(Relay::reset);
        deliverStalled();
    }
}
