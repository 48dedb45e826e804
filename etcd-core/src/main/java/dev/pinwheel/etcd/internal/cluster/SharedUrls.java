package dev.pinwheel.etcd.internal.cluster;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Identifies URLs that several members advertise, such as a loopback or load balancer URL. These do not identify a
 * single member, yet they often come first, because etcd sorts each member's URLs alphabetically.
 */
public final class SharedUrls {
    private final Map<URI, Long> advertisers;

    /** Takes the client URLs of each member. */
    public SharedUrls(Stream<List<URI>> ofMembers) {
        this.advertisers =
                ofMembers.flatMap(urls -> urls.stream().distinct()).collect(groupingBy(url -> url, counting()));
    }

    /** Returns the URLs of one member with the shared ones last, and otherwise in the same order. */
    public List<URI> last(List<URI> urls) {
        return urls.stream()
                .sorted(Comparator.comparing(url -> advertisers.getOrDefault(url, 1L)))
                .toList();
    }
}
