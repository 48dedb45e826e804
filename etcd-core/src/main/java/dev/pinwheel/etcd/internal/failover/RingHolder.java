package dev.pinwheel.etcd.internal.failover;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.HttpUris;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Holds a client's current {@link EndpointRing}, the order in which calls try the endpoints. Thread-safe. */
public final class RingHolder {
    private final AtomicReference<EndpointRing> current;
    private volatile Optional<RingHolder> follower = Optional.empty();

    /** The endpoints from the builder, {@code setEndpoints} or SRV records, as opposed to those from a sync. */
    private volatile List<URI> configured;

    private volatile Map<String, Addresses> addresses = Map.of();
    private volatile Runnable whenAddressesChanged = () -> {};

    public RingHolder(EndpointRing first) {
        current = new AtomicReference<>(first);
        configured = Targets.endpointsOf(first.all());
    }

    /** Returns the current ring. A running call keeps using the snapshot that it started from (F3). */
    public EndpointRing current() {
        return requireNonNull(current.get());
    }

    /**
     * Creates a second holder, which the client uses for its streams. The second holder follows every change of this
     * holder's endpoints, but decides independently which endpoint to try first and which to suspect. Streams have
     * their own connections, and one connection may work while another to the same endpoint is dead. Call this method
     * at most once.
     */
    public RingHolder newFollower() {
        follower = Optional.of(new RingHolder(current()));
        return follower.get();
    }

    /** Sets the action that runs after {@link #useAddresses} has changed the ring. */
    public void whenAddressesChanged(Runnable action) {
        whenAddressesChanged = action;
    }

    /**
     * Replaces the ring, unless the new ring has the same endpoints. In that case, the current order and pin are
     * preserved.
     *
     * @return whether the endpoints have changed
     */
    public boolean replace(EndpointRing next) {
        return changeAll(same -> same, now -> now.hasEndpointsOf(next) ? now : next);
    }

    /**
     * Replaces the ring, even if only the order of the endpoints or the first endpoint differs. Suspects stay suspect,
     * so that calls do not return to an endpoint that is still silent.
     *
     * @return whether the ring has changed
     */
    public boolean replaceWithOrder(EndpointRing next) {
        return changeAll(same -> same, now -> {
            EndpointRing ordered = next.withTargets(this::targetsOf).suspecting(now.suspects());
            return ordered.equals(now) ? now : ordered;
        });
    }

    /** Records newly configured endpoints, so that calls and streams no longer fall back to the old ones (C3). */
    public void configure(List<URI> endpoints) {
        configured = endpoints;
        follower.ifPresent(other -> other.configured = endpoints);
        changeAll(same -> same, now -> now.fallingBackTo(List.of()));
    }

    /** Returns whether these targets are more than half of the configured servers, or of the synced ones (C10.3). */
    public boolean areMajority(Set<URI> targets) {
        EndpointRing ring = current();
        List<URI> ofConfigured = ring.all().stream()
                .filter(target -> configured.contains(Targets.endpointOf(target)))
                .toList();
        return areMostOf(ofConfigured, targets) || areMostOf(ring.endpoints(), targets);
    }

    private static boolean areMostOf(List<URI> all, Set<URI> some) {
        return 2 * Targets.serverCount(all.stream().filter(some::contains).toList()) > Targets.serverCount(all);
    }

    /** Returns the addresses that {@link #useAddresses} last set for a hostname. */
    public Addresses addressesOf(String name) {
        return addresses.getOrDefault(name, Addresses.NONE);
    }

    /** Gives each IP address of these hostnames its own entry in the ring, and in any ring that replaces it (F18). */
    public void useAddresses(Map<String, Addresses> byName) {
        if (changeAll(_ -> Map.copyOf(byName), now -> now)) {
            whenAddressesChanged.run();
        }
    }

    /** Changes this holder's ring, and the ring for streams. Returns whether this holder's ring has changed. */
    private synchronized boolean changeAll(
            UnaryOperator<Map<String, Addresses>> ofAddresses, UnaryOperator<EndpointRing> ofRing) {
        UnaryOperator<EndpointRing> update = now -> ofRing.apply(now).withTargets(this::targetsOf);
        addresses = ofAddresses.apply(addresses);
        boolean hasChanged = change(null, update).isPresent();
        follower.ifPresent(other -> other.change(null, update));
        return hasChanged;
    }

    private List<URI> targetsOf(URI endpoint) {
        return addressesOf(HttpUris.host(endpoint)).targetsOf(endpoint);
    }

    /** Makes calls start at a target or an endpoint, if it is in the ring. Returns the change, if there is one. */
    public Optional<RingChange> pin(URI endpoint) {
        return change(null, now -> now.pinnedTo(now.targetsOf(endpoint).get(0)));
    }

    /**
     * Returns whether the client suspects all addresses of the endpoint. Calls and streams keep separate sets of
     * suspects, and an address counts if it is in either set.
     */
    public boolean isSuspectAnywhere(URI endpoint) {
        Set<URI> here = current().suspects();
        Set<URI> there = follower.orElse(this).current().suspects();
        return current().targetsOf(endpoint).stream()
                .allMatch(target -> here.contains(target) || there.contains(target));
    }

    /** Makes calls try an endpoint last, if it is in the ring (F13, F14). Returns the change, if there is one. */
    public Optional<RingChange> suspect(URI endpoint) {
        return change(null, now -> now.suspecting(Set.of(endpoint)));
    }

    /**
     * Clears an endpoint's suspect status (F13). Does not move the pin, which marks the endpoint at which calls start.
     * Returns the change, if there is one.
     */
    public Optional<RingChange> trust(URI endpoint) {
        return change(null, now -> now.trusting(endpoint));
    }

    /**
     * Advances the pin to the next target if calls currently start at the given target or endpoint. Returns the change,
     * if there is one.
     */
    public Optional<RingChange> moveOnFrom(URI endpoint) {
        return change(null, now -> now.targetsOf(endpoint).contains(now.first()) ? now.movedOnFrom(now.first()) : now);
    }

    /**
     * Applies what a call has learned about the endpoints, and returns the change, if there is one. Does nothing if the
     * endpoints or the pin have changed since the call started, because the call's result is then outdated (F7).
     */
    public Optional<RingChange> report(EndpointRing startedFrom, UnaryOperator<EndpointRing> update) {
        return change(startedFrom, update);
    }

    /**
     * Applies {@code update} to the ring atomically. If {@code onlyIf} is given, does so only while the current ring
     * has the same endpoints as {@code onlyIf}, and starts at the same one.
     */
    @SuppressWarnings("ReferenceEquality") // A ring that does not change stays the same object.
    private Optional<RingChange> change(@Nullable EndpointRing onlyIf, UnaryOperator<EndpointRing> update) {
        EndpointRing now = current();
        while (onlyIf == null || now.hasSameEndpointsAndPin(onlyIf)) {
            EndpointRing next = update.apply(now);
            if (next == now) {
                // The common case. Skip the write, which would invalidate the cache line on every other core.
                return Optional.empty();
            }
            if (current.compareAndSet(now, next)) {
                return Optional.of(new RingChange(now, next));
            }
            now = current();
        }
        return Optional.empty();
    }
}
