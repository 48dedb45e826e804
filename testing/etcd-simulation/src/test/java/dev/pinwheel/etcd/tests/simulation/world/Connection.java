package dev.pinwheel.etcd.tests.simulation.world;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** A simulated connection between a client and a member. */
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

    /** Returns the time at which the connection is established and can start sending. */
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

    /**
     * Returns whether this connection is hung in a way that health probes cannot detect. After a GOAWAY, probes use a
     * new connection.
     */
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

    /** Delivers data in either direction. If the connection is dropping packets, delivery waits until it recovers. */
    void carry(Runnable delivery) {
        // Deliver immediately after a reset. The transport has stopped using this connection, so its open exchanges
        // must see the failure.
        if (isSilent && !isReset) {
            stalled.add(delivery);
        } else {
            delivery.run();
        }
    }

    void silence() {
        isSilent = true;
    }

    /** Drops all packets permanently, as if a NAT had forgotten the connection. */
    void forget() {
        isSilent = true;
        isForgotten = true;
    }

    boolean isForgotten() {
        return isForgotten;
    }

    /** Resumes delivery without losing data, as TCP does after a short outage. */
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

    /**
     * Resets the connection because its member is gone. If the connection is dropping packets, the reset waits until it
     * recovers.
     */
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

    /** Fails all exchanges on this connection. Requests in flight may still reach the member. */
    void reset() {
        isReset = true;
        relays().forEach(Relay::reset);
        deliverStalled();
    }
}
