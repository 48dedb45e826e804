package dev.pinwheel.etcd.internal.failover;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds the current ring of a client. Thread-safe. */
public final class Rings {
    private final AtomicReference<EndpointRing> current;
    private final AtomicReference<List<Rings>> followers = new AtomicReference<>(List.of());

    public Rings(EndpointRing first) {
        current = new AtomicReference<>(first);
    }

    /** The current ring. A call keeps the one that it started from (F3). */
    public EndpointRing current() {
        return requireNonNull(current.get());
    }

    /**
     * Returns a holder that always has the same endpoints, but a pin and suspects of its own. For other connections:
     * one may work while another to the same endpoint is dead.
     */
    public Rings newFollower() {
        Rings follower = new Rings(current());
        followers.updateAndGet(
                all -> Stream.concat(all.stream(), Stream.of(follower)).toList());
        return follower;
    }

    /**
     * Replaces the ring, unless the new one has the same endpoints. Then the order and the pin stay.
     *
     * @return whether there are other endpoints now
     */
    public boolean replace(EndpointRing next) {
        EndpointRing before = requireNonNull(current.getAndUpdate(now -> now.hasEndpointsOf(next) ? now : next));
        requireNonNull(followers.get()).forEach(follower -> follower.replace(next));
        return !before.hasEndpointsOf(next);
    }

    /** Lets calls start at an endpoint, if it is in the ring. Returns the change, if there is one. */
    public Optional<RingChange> pin(URI endpoint) {
        return change(null, now -> now.pinnedTo(endpoint));
    }

    /** Tries an endpoint last from now on, if it is in the ring (F13, F14). Returns the change, if there is one. */
    public Optional<RingChange> suspect(URI endpoint) {
        return change(null, now -> now.suspecting(Set.of(endpoint)));
    }

    /** Trusts a suspect again. The pin stays (F13). Returns the change, if there is one. */
    public Optional<RingChange> trust(URI endpoint) {
        return change(null, now -> now.trusting(endpoint));
    }

    /** Lets calls start at the next endpoint, if they start at this one. Returns the change, if there is one. */
    public Optional<RingChange> moveOnFrom(URI endpoint) {
        return change(null, now -> now.pinned().equals(endpoint) ? now.movedOnFrom(endpoint) : now);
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
