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
 * Converts between endpoints and targets. A target is where an attempt goes: an endpoint, or one address of an endpoint
 * whose name has several (F18). The address is the fragment of the URI, which no endpoint has.
 *
 * <p>Rings hold targets, so each address is tried, probed and suspected by itself. Users see only endpoints.
 */
public final class Targets {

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

    /** Counts the servers at the targets. An IPv4 and an IPv6 address of one name usually lead to the same one. */
    public static long serverCount(Collection<URI> targets) {
        Predicate<URI> isIpv6 = target -> addressOf(target).orElse("").contains(":");
        return targets.stream()
                .collect(groupingBy(Targets::endpointOf, partitioningBy(isIpv6, counting())))
                .values()
                .stream()
                .mapToLong(byVersion -> Collections.max(byVersion.values()))
                .sum();
    }

    /** Returns whether two targets belong to one endpoint. Parses nothing, because each call asks. */
    static boolean haveOneEndpoint(URI one, URI other) {
        return one.getScheme().equals(other.getScheme())
                && one.getRawAuthority().equals(other.getRawAuthority())
                && one.getRawPath().equals(other.getRawPath());
    }

    /** Returns the IP address of a target; empty if the transport chooses one. */
    public static Optional<String> addressOf(URI target) {
        return Optional.ofNullable(target.getFragment());
    }

    /** Returns a target in words, such as "http://etcd:2379 at 10.0.0.1". */
    public static String describe(URI target) {
        return endpointOf(target)
                + addressOf(target).map(address -> " at " + address).orElse("");
    }
}
