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
 * The endpoints of a client in the order in which calls try them, the one from which calls start (the pin), and the
 * suspects.
 *
 * <p>Immutable. {@link RingHolder} holds the current ring, and replaces it when a call has learned something about the
 * endpoints. What a call has learned about an older ring does not count (F7).
 *
 * <p>An endpoint whose name has several addresses stands in the ring once for each: see {@link Targets}.
 *
 * @param endpoints distinct, never empty
 * @param pin index of the endpoint that the next call tries first
 * @param suspects the endpoints that did not respond in time: tried last, never removed (F14)
 * @param bootstrap endpoints outside the ring, tried once each when the whole ring has failed, and never pinned (C3)
 */
public record EndpointRing(List<URI> endpoints, int pin, Set<URI> suspects, List<URI> bootstrap) {

    public EndpointRing {
        endpoints = List.copyOf(endpoints);
        suspects = Set.copyOf(suspects);
        bootstrap = List.copyOf(bootstrap);
        if (pin < 0 || pin >= endpoints.size()) {
            throw new IllegalArgumentException("pin is " + pin + " of " + endpoints.size() + " endpoints");
        }
    }

    /** A ring without bootstrap endpoints. */
    public EndpointRing(List<URI> endpoints, int pin, Set<URI> suspects) {
        this(endpoints, pin, suspects, List.of());
    }

    /** The endpoints in random order (F2). */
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

    /** This ring, with those of the other endpoints that are not in it as bootstrap endpoints (C3). */
    public EndpointRing fallingBackTo(Collection<URI> others) {
        List<URI> outside =
                others.stream().filter(other -> !endpoints.contains(other)).toList();
        return new EndpointRing(endpoints, pin, suspects, outside);
    }

    /**
     * This ring with other targets for the same endpoints. Targets that stay keep the pin and the suspicion. The same
     * object if nothing changes.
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

    /** The targets of an endpoint in the order in which calls try them; the endpoint itself if it has none here. */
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

    /** How many endpoints a call may try. */
    public int endpointCount() {
        return endpoints.size() + bootstrap.size();
    }

    /** The endpoint that calls try first. */
    public URI first() {
        return endpointAt(0);
    }

    /**
     * The endpoint that a call tries after this many others: from the pin on (F3), suspects last (F14), and then the
     * bootstrap endpoints (C3).
     */
    public URI endpointAt(int tried) {
        if (tried >= endpoints.size()) {
            return bootstrap.get(tried - endpoints.size());
        }
        return suspects.isEmpty()
                ? endpoints.get((pin + tried) % endpoints.size())
                : fromPin().get(tried);
    }

    /** All endpoints of the ring in the order in which a call tries them. */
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

    /** All endpoints that a call may try, in the order in which it does. */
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

    /** The endpoint from which calls start, or would if it were not suspect. */
    URI pinned() {
        return endpoints.get(pin);
    }

    /**
     * This ring after its pinned endpoint has answered, and so is trusted again. The same object if nothing changes
     * (F7).
     */
    EndpointRing confirmed() {
        return pinnedTo(pinned());
    }

    /** This ring with the pin at {@code answered}, which is trusted again. The same object if nothing changes (F7). */
    public EndpointRing pinnedTo(URI answered) {
        int index = pinned().equals(answered) ? pin : endpoints.indexOf(answered);
        if (index < 0 || (index == pin && !suspects.contains(answered))) {
            return this;
        }
        return new EndpointRing(endpoints, index, suspectsWithout(answered), bootstrap);
    }

    /** This ring with the pin after {@code failed}. The same object if {@code failed} is not in it. */
    public EndpointRing movedOnFrom(URI failed) {
        int index = endpoints.indexOf(failed);
        return index < 0 ? this : new EndpointRing(endpoints, (index + 1) % endpoints.size(), suspects, bootstrap);
    }

    /** This ring with {@code silent} as suspects. If one of them had the pin, the next trusted endpoint gets it. */
    public EndpointRing suspecting(Set<URI> silent) {
        Set<URI> more = new HashSet<>(silent);
        more.retainAll(endpoints);
        more.addAll(suspects);
        if (more.size() == suspects.size()) {
            return this;
        }
        // When none is trusted, the order stays as it was, and so must the pin.
        URI first = new EndpointRing(endpoints, pin, more).first();
        return new EndpointRing(endpoints, more.contains(first) ? pin : endpoints.indexOf(first), more, bootstrap);
    }

    /** This ring without this suspect. The same object if the endpoint is not suspect. */
    public EndpointRing trusting(URI answering) {
        return suspects.contains(answering)
                ? new EndpointRing(endpoints, pin, suspectsWithout(answering), bootstrap)
                : this;
    }

    /**
     * Whether this ring still has the endpoints and the pin of {@code earlier}, so that the results of calls that
     * started from that one count (F7).
     */
    public boolean isStill(EndpointRing earlier) {
        return pin == earlier.pin && endpoints.equals(earlier.endpoints);
    }

    /** Whether the other has the same endpoints, in whatever order and with whatever addresses. */
    public boolean hasEndpointsOf(EndpointRing other) {
        return Set.copyOf(Targets.endpointsOf(endpoints)).equals(Set.copyOf(Targets.endpointsOf(other.endpoints)));
    }

    private Set<URI> suspectsWithout(URI trusted) {
        Set<URI> fewer = new HashSet<>(suspects);
        fewer.remove(trusted);
        return fewer;
    }
}
