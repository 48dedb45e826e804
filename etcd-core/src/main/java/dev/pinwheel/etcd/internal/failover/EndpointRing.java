package dev.pinwheel.etcd.internal.failover;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The endpoints of a client in the order in which calls try them. Calls start at the <i>pinned</i> endpoint, and wrap
 * around at the end of the list.
 *
 * <p>Immutable. {@link RingHolder} holds the current ring, and replaces it when a call has learned something about the
 * endpoints. The holder ignores the result of a call that started from an outdated ring (F7).
 *
 * <p>An endpoint whose hostname has several addresses has one entry for each address: see {@link Targets}.
 *
 * @param endpoints distinct, never empty
 * @param pin the index of the endpoint that the next call tries first
 * @param suspects the endpoints that did not respond in time. Calls try them last, but they stay in the ring (F14)
 * @param bootstrap fallback endpoints outside the ring. A call tries each of them once when the whole ring has failed,
 *     and the pin never moves to them (C3)
 */
public record EndpointRing(List<URI> endpoints, int pin, Set<URI> suspects, List<URI> bootstrap) {

    public EndpointRing {
        endpoints = List.copyOf(endpoints);
        suspects = Set.copyOf(suspects);
        bootstrap = List.copyOf(bootstrap);
        if (pin < 0 || pin >= endpoints.size()) {
            throw new IllegalArgumentException(
                    "pin " + pin + " is out of range for " + endpoints.size() + " endpoints");
        }
    }

    /** A ring without bootstrap endpoints. */
    public EndpointRing(List<URI> endpoints, int pin, Set<URI> suspects) {
        this(endpoints, pin, suspects, List.of());
    }

    /** Returns a ring with the endpoints in random order (F2). */
    public static EndpointRing shuffled(Collection<URI> endpoints, RandomGenerator random) {
        return new EndpointRing(inRandomOrder(endpoints, random), 0, Set.of());
    }

    static <T> List<T> inRandomOrder(Collection<T> items, RandomGenerator random) {
        List<T> order = new ArrayList<>(items);
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, random.nextInt(i + 1));
        }
        return order;
    }

    /** A ring with one endpoint. */
    public static EndpointRing of(URI endpoint) {
        return new EndpointRing(List.of(endpoint), 0, Set.of());
    }

    /**
     * Returns this ring with bootstrap endpoints, which calls try as a last resort (C3). Skips any that are already in
     * the ring.
     */
    public EndpointRing fallingBackTo(Collection<URI> others) {
        List<URI> outside =
                others.stream().filter(other -> !endpoints.contains(other)).toList();
        return new EndpointRing(endpoints, pin, suspects, outside);
    }

    /**
     * Returns a ring that uses the endpoints' current addresses. A target that stays in the ring keeps its pinned or
     * suspect status. Returns the same object if nothing changes.
     */
    EndpointRing withTargets(Function<URI, List<URI>> targetsOf) {
        List<URI> next = targets(endpoints, targetsOf);
        List<URI> nextBootstrap = targets(bootstrap, targetsOf);
        if (next.equals(endpoints) && nextBootstrap.equals(bootstrap)) {
            return this;
        }
        URI pinned = next.contains(pinned())
                ? pinned()
                : targetsOf.apply(Targets.endpointOf(pinned())).get(0);
        Set<URI> doubtful = next.stream()
                .filter(one -> suspects.contains(one) || suspects.contains(Targets.endpointOf(one)))
                .collect(Collectors.toSet());
        return new EndpointRing(next, next.indexOf(pinned), doubtful, nextBootstrap);
    }

    private static List<URI> targets(List<URI> before, Function<URI, List<URI>> targetsOf) {
        return Targets.endpointsOf(before).stream()
                .flatMap(endpoint -> targetsOf.apply(endpoint).stream())
                .toList();
    }

    /**
     * Returns the targets of an endpoint in the order in which calls try them, or the endpoint itself if the ring has
     * no target for it.
     */
    public List<URI> targetsOf(URI endpoint) {
        List<URI> found = inOrder()
                .filter(target -> Targets.endpointOf(target).equals(endpoint))
                .toList();
        return found.isEmpty() ? List.of(endpoint) : found;
    }

    boolean hasAddresses() {
        for (URI target : all()) {
            if (target.getRawFragment() != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many targets a call may try, including bootstrap endpoints. Each address is counted separately. */
    public int endpointCount() {
        return endpoints.size() + bootstrap.size();
    }

    /** The endpoint that calls try first. */
    public URI first() {
        return endpointAt(0);
    }

    /**
     * Returns the endpoint that a call tries after {@code tried} other endpoints. The order starts at the pinned
     * endpoint (F3), puts suspects after all other endpoints of the ring (F14), and ends with the bootstrap endpoints
     * (C3).
     */
    public URI endpointAt(int tried) {
        if (tried >= endpoints.size()) {
            return bootstrap.get(tried - endpoints.size());
        }
        return suspects.isEmpty()
                ? endpoints.get((pin + tried) % endpoints.size())
                : fromPin().get(tried);
    }

    /** Returns the endpoints without the bootstrap endpoints, in the order in which a call tries them. */
    public List<URI> fromPin() {
        List<URI> trusted = new ArrayList<>(endpoints.size());
        List<URI> doubtful = new ArrayList<>(suspects.size());
        for (int i = 0; i < endpoints.size(); i++) {
            URI endpoint = endpoints.get((pin + i) % endpoints.size());
            (suspects.contains(endpoint) ? doubtful : trusted).add(endpoint);
        }
        trusted.addAll(doubtful);
        return List.copyOf(trusted);
    }

    /** Returns all endpoints, including the bootstrap endpoints, in the order in which a call tries them. */
    public Stream<URI> inOrder() {
        return Stream.concat(fromPin().stream(), bootstrap.stream());
    }

    /** All endpoints that a call may try, in no particular order. */
    public List<URI> all() {
        if (bootstrap.isEmpty()) {
            return endpoints;
        }
        List<URI> all = new ArrayList<>(endpoints);
        all.addAll(bootstrap);
        return all;
    }

    /** Returns the pinned endpoint. Calls try this endpoint first, unless it is suspect. */
    URI pinned() {
        return endpoints.get(pin);
    }

    /**
     * Returns a ring in which the pinned endpoint, which has just responded, is no longer suspect (F7). Returns the
     * same object if nothing changes.
     */
    EndpointRing confirmed() {
        return pinnedTo(pinned());
    }

    /**
     * Returns a ring in which calls start at {@code answered}, and that endpoint is no longer suspect (F7). Returns the
     * same object if nothing changes.
     */
    public EndpointRing pinnedTo(URI answered) {
        int index = pinned().equals(answered) ? pin : endpoints.indexOf(answered);
        if (index < 0 || (index == pin && !suspects.contains(answered))) {
            return this;
        }
        return new EndpointRing(endpoints, index, suspectsWithout(answered), bootstrap);
    }

    /**
     * Returns a ring in which calls start at the endpoint after {@code failed}. Returns the same object if
     * {@code failed} is not in the ring.
     */
    public EndpointRing movedOnFrom(URI failed) {
        int index = endpoints.indexOf(failed);
        return index < 0 ? this : new EndpointRing(endpoints, (index + 1) % endpoints.size(), suspects, bootstrap);
    }

    /**
     * Returns a ring in which the {@code silent} endpoints are suspects, which calls try last. If calls started at one
     * of these endpoints, the pin moves to the next endpoint that is not suspect.
     */
    public EndpointRing suspecting(Set<URI> silent) {
        Set<URI> more = new HashSet<>(silent);
        more.retainAll(endpoints);
        more.addAll(suspects);
        if (more.size() == suspects.size()) {
            return this;
        }
        // If all endpoints are suspect, none of them is better than the pinned one, so the order and the pin stay.
        URI first = new EndpointRing(endpoints, pin, more).first();
        return new EndpointRing(endpoints, more.contains(first) ? pin : endpoints.indexOf(first), more, bootstrap);
    }

    /** Returns a ring in which the endpoint is no longer suspect, or the same object if it was not suspect. */
    public EndpointRing trusting(URI answering) {
        return suspects.contains(answering)
                ? new EndpointRing(endpoints, pin, suspectsWithout(answering), bootstrap)
                : this;
    }

    /**
     * Returns whether this ring still has the endpoints of {@code earlier}, and starts at the same index. Only then may
     * a call that started from {@code earlier} change this ring (F7).
     */
    public boolean hasSameEndpointsAndPin(EndpointRing earlier) {
        return pin == earlier.pin && endpoints.equals(earlier.endpoints);
    }

    /** Returns whether both rings have the same endpoints, ignoring their order and their IP addresses. */
    public boolean hasEndpointsOf(EndpointRing other) {
        return Set.copyOf(Targets.endpointsOf(endpoints)).equals(Set.copyOf(Targets.endpointsOf(other.endpoints)));
    }

    private Set<URI> suspectsWithout(URI trusted) {
        Set<URI> fewer = new HashSet<>(suspects);
        fewer.remove(trusted);
        return fewer;
    }
}
