package dev.pinwheel.etcd.internal.failover;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.support.HttpUris;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Holds the current ring of a client. Thread-safe. */
public final class RingHolder {
    private final AtomicReference<EndpointRing> current;
    private volatile Optional<RingHolder> follower = Optional.empty();

    private volatile Map<String, Addresses> addresses = Map.of();
    private volatile Runnable whenChanged = () -> {};

    public RingHolder(EndpointRing first) {
        current = new AtomicReference<>(first);
    }

    /** The current ring. A call keeps the one that it started from (F3). */
    public EndpointRing current() {
        return requireNonNull(current.get());
    }

    /**
     * Returns the one holder that always has the same endpoints, but a pin and suspects of its own. For other
     * connections: one may work while another to the same endpoint is dead.
     */
    public RingHolder newFollower() {
        follower = Optional.of(new RingHolder(current()));
        return follower.get();
    }

    /** Sets what runs after the targets have changed. */
    public void whenChanged(Runnable action) {
        whenChanged = action;
    }

    /**
     * Replaces the ring, unless the new one has the same endpoints. Then the order and the pin stay.
     *
     * @return whether there are other endpoints now
     */
    public boolean replace(EndpointRing next) {
        return changeAll(same -> same, now -> now.hasEndpointsOf(next) ? now : next);
    }

    /**
     * Replaces the ring, also if only the order or the pin differ. Suspects stay, so that calls do not return to an
     * endpoint that is still silent.
     *
     * @return whether the ring has changed
     */
    public boolean replaceWithOrder(EndpointRing next) {
        return changeAll(same -> same, now -> {
            EndpointRing ordered = next.withTargets(this::targetsOf).suspecting(now.suspects());
            return ordered.equals(now) ? now : ordered;
        });
    }

    /** Returns the addresses of a name, as {@link #useAddresses} has set them. */
    public Addresses addressesOf(String name) {
        return addresses.getOrDefault(name, Addresses.NONE);
    }

    /** Gives each address of these names a place of its own in the ring, and in later ones (F18). */
    public void useAddresses(Map<String, Addresses> byName) {
        changeAll(before -> Map.copyOf(byName), now -> now);
    }

    /** Changes this ring and that of the follower. Returns whether the targets have changed. */
    private boolean changeAll(UnaryOperator<Map<String, Addresses>> ofAddresses, UnaryOperator<EndpointRing> ofRing) {
        UnaryOperator<EndpointRing> news = now -> ofRing.apply(now).withTargets(this::targetsOf);
        boolean hasChanged;
        synchronized (this) {
            addresses = ofAddresses.apply(addresses);
            hasChanged = change(null, news).isPresent();
            follower.ifPresent(other -> other.change(null, news));
        }
        if (hasChanged) {
            whenChanged.run();
        }
        return hasChanged;
    }

    private List<URI> targetsOf(URI endpoint) {
        return addressesOf(HttpUris.host(endpoint)).targetsOf(endpoint);
    }

    /** Lets calls start at a target or an endpoint, if it is in the ring. Returns the change, if there is one. */
    public Optional<RingChange> pin(URI endpoint) {
        return change(null, now -> now.pinnedTo(now.targetsOf(endpoint).get(0)));
    }

    /** Whether each target of an endpoint is suspect, here or for the follower. */
    public boolean isSuspectAnywhere(URI endpoint) {
        Set<URI> here = current().suspects();
        Set<URI> there = follower.orElse(this).current().suspects();
        return current().targetsOf(endpoint).stream()
                .allMatch(target -> here.contains(target) || there.contains(target));
    }

    /** Tries an endpoint last from now on, if it is in the ring (F13, F14). Returns the change, if there is one. */
    public Optional<RingChange> suspect(URI endpoint) {
        return change(null, now -> now.suspecting(Set.of(endpoint)));
    }

    /** Trusts a suspect again. The pin stays (F13). Returns the change, if there is one. */
    public Optional<RingChange> trust(URI endpoint) {
        return change(null, now -> now.trusting(endpoint));
    }

    /** Lets calls start at the next target, if they start at this target or endpoint. Returns the change, if any. */
    public Optional<RingChange> moveOnFrom(URI endpoint) {
        return change(null, now -> now.targetsOf(endpoint).contains(now.first()) ? now.movedOnFrom(now.first()) : now);
    }

    /**
     * Applies what a call has learned about the endpoints, unless the ring that it started from has been replaced or
     * pinned elsewhere in the meantime (F7). Returns the change, if there is one.
     */
    public Optional<RingChange> report(EndpointRing startedFrom, UnaryOperator<EndpointRing> news) {
        return change(startedFrom, news);
    }

    /** Changes the ring; if {@code onlyIf} is given, only while the ring still has its endpoints and its pin. */
    @SuppressWarnings("ReferenceEquality") // A ring that does not change stays the same object.
    private Optional<RingChange> change(@Nullable EndpointRing onlyIf, UnaryOperator<EndpointRing> news) {
        EndpointRing now = current();
        while (onlyIf == null || now.isStill(onlyIf)) {
            EndpointRing next = news.apply(now);
            if (next == now) {
                return Optional.empty(); // The usual case. A write would slow down the reads of all other processors.
            }
            if (current.compareAndSet(now, next)) {
                return Optional.of(new RingChange(now, next));
            }
            now = current();
        }
        return Optional.empty();
    }
}
