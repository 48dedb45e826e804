package dev.pinwheel.etcd.v2.members;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.util.List;

/**
 * A cluster member, as reported by the member that responded.
 *
 * @param id the member's id, in lower-case hexadecimal without leading zeros, such as "8e9e05c52164694d"
 * @param name the member's name; empty until it has started for the first time
 * @param peerUrls the URLs at which the other members reach it
 * @param clientUrls the URLs that it advertises to clients; empty until it has started for the first time
 */
public record Member(String id, String name, List<URI> peerUrls, List<URI> clientUrls) {

    public Member {
        requireNonNull(id, "id");
        requireNonNull(name, "name");
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /**
     * Returns whether the member has ever started. A member that was added but never started does not serve clients.
     */
    public boolean hasStarted() {
        return !clientUrls.isEmpty();
    }

    /** Returns a one-line summary: the name, the id and the client URLs. */
    @Override
    public String toString() {
        return ServerText.printable("Member[" + name + ", id " + id + ", clients " + clientUrls + "]");
    }
}
