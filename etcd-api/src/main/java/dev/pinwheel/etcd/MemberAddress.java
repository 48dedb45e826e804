package dev.pinwheel.etcd;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.util.List;

/**
 * A member of the cluster and the URLs that it advertises to clients.
 *
 * @param id the member's ID in hexadecimal, as etcdctl shows it
 * @param name the member's name; empty until it has started for the first time
 * @param clientUrls empty until the member has started for the first time
 */
public record MemberAddress(String id, String name, List<URI> clientUrls) {

    /** Copies the list. */
    public MemberAddress {
        requireNonNull(id, "id");
        requireNonNull(name, "name");
        clientUrls = List.copyOf(clientUrls);
    }
}
