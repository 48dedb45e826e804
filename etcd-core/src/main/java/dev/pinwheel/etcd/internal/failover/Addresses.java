package dev.pinwheel.etcd.internal.failover;

import java.net.InetAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The addresses of a name that has several, in the order in which calls try them (F18).
 *
 * @param all empty if the transport chooses the address
 */
public record Addresses(List<String> all) {

    /** For a name with one address. */
    public static final Addresses NONE = new Addresses(List.of());

    private static final int MAX_PER_VERSION = 16;

    public Addresses {
        all = List.copyOf(all);
    }

    /**
     * Returns the addresses after a lookup. They are shuffled, as endpoints are, but the IP version that the lookup has
     * put first stays first.
     */
    public Addresses update(List<InetAddress> found, RandomGenerator random) {
        Map<Integer, List<String>> byVersion = found.stream()
                .distinct()
                .collect(Collectors.groupingBy(
                        address -> address.getAddress().length,
                        LinkedHashMap::new,
                        Collectors.mapping(InetAddress::getHostAddress, Collectors.toList())));
        List<String> next = byVersion.values().stream()
                .flatMap(some -> EndpointRing.inRandomOrder(some, random).stream()
                        .sorted((one, other) -> Boolean.compare(all.contains(other), all.contains(one)))
                        .limit(MAX_PER_VERSION))
                .toList();
        if (next.size() == 1) {
            return NONE;
        }
        return Set.copyOf(next).equals(Set.copyOf(all)) ? this : new Addresses(next);
    }

    /** Returns the targets of an endpoint that has this name. */
    List<URI> targetsOf(URI endpoint) {
        return all.isEmpty()
                ? List.of(endpoint)
                : all.stream().map(address -> Targets.of(endpoint, address)).toList();
    }
}
