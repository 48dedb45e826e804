package dev.pinwheel.etcd.internal.failover;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.partitioningBy;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Converts between endpoints and targets. A target is where an attempt goes: an endpoint, or one IP address of an
 * endpoint whose hostname has several (F18). A target's URI has the address as its fragment. An endpoint's URI never
 * has a fragment.
 *
 * <p>An {@link EndpointRing} holds targets, so the client tries, probes and suspects each address separately. Users see
 * only endpoints.
 */
public final class Targets {

    private static final String ADDRESS_PREFIX = "at ";

    private Targets() {}

    /** Returns the target for one address of an endpoint. */
    public static URI of(URI endpoint, String address) {
        return URI.create(endpoint + "#" + URLEncoder.encode(address, StandardCharsets.UTF_8));
    }

    /** Returns the endpoint of a target. */
    public static URI endpointOf(URI target) {
        if (target.getRawFragment() == null) {
            return target;
        }
        String text = target.toString();
        return URI.create(text.substring(0, text.indexOf('#')));
    }

    /** Returns the endpoints of the targets, in the same order, each once. */
    public static List<URI> endpointsOf(Collection<URI> targets) {
        return targets.stream().map(Targets::endpointOf).distinct().toList();
    }

    /**
     * Estimates how many servers are behind the targets. An IPv4 and an IPv6 address of one hostname count as one
     * server, because they usually lead to the same machine.
     */
    public static long serverCount(Collection<URI> targets) {
        Predicate<URI> isIpv6 = target -> addressOf(target).orElse("").contains(":");
        return targets.stream()
                .collect(groupingBy(Targets::endpointOf, partitioningBy(isIpv6, counting())))
                .values()
                .stream()
                .mapToLong(byVersion -> Collections.max(byVersion.values()))
                .sum();
    }

    /** Returns whether two targets belong to the same endpoint. Avoids parsing URIs, because it runs on every call. */
    static boolean haveSameEndpoint(URI one, URI other) {
        return one.getScheme().equals(other.getScheme())
                && one.getRawAuthority().equals(other.getRawAuthority())
                && one.getRawPath().equals(other.getRawPath());
    }

    /** Returns the IP address of a target; empty if the transport chooses one. */
    public static Optional<String> addressOf(URI target) {
        return Optional.ofNullable(target.getFragment());
    }

    /** Returns the prefix of a target's failure descriptions, such as "at 10.0.0.1: "; empty if it has no address. */
    public static String addressPrefix(URI target) {
        return addressOf(target).map(address -> ADDRESS_PREFIX + address + ": ").orElse("");
    }

    /**
     * Returns whether a failure description starts with an {@link #addressPrefix}. This only checks for "at ", so no
     * other description may start with that word.
     */
    public static boolean hasAddressPrefix(String description) {
        return description.startsWith(ADDRESS_PREFIX);
    }

    /** Formats a target for messages, such as "http://etcd:2379 at 10.0.0.1". */
    public static String describe(URI target) {
        return endpointOf(target)
                + addressOf(target).map(address -> " at " + address).orElse("");
    }
}
