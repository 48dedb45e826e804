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
 * The IP addresses of a hostname that resolves to more than one, in the order in which calls try them (F18).
 *
 * @param all the addresses; empty if the transport chooses the address
 */
public record Addresses(List<String> all) {

    /** No addresses, so the transport resolves the hostname itself. Used for a name with only one address. */
    public static final Addresses NONE = new Addresses(List.of());

    private static final int MAX_PER_VERSION = 16;

    public Addresses {
        all = List.copyOf(all);
    }

    /**
     * Returns the addresses to use after a DNS lookup. They are grouped by IP version, in the resolver's order of
     * preference. Within each group they are shuffled, with previously known addresses first.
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

    /** Returns one target for each address, or the endpoint itself if the transport chooses the address. */
    List<URI> targetsOf(URI endpoint) {
        return all.isEmpty()
                ? List.of(endpoint)
                : all.stream().map(address -> Targets.of(endpoint, address)).toList();
    }
}
