package dev.pinwheel.etcd;

import java.net.URI;
import java.util.List;

/**
 * Maps a member to the endpoints at which this client can reach it. Use it behind NAT, or outside the cluster's
 * container network.
 *
 * <pre>{@code
 * builder.memberEndpoints(member -> List.of(URI.create("https://" + member.name() + ".etcd.example.com:2379")))
 * }</pre>
 *
 * <p>The client calls this on its own threads during a sync, so it must not block.
 */
@FunctionalInterface
public interface MemberEndpoints {

    /** Returns the endpoints of a started member, or an empty list to skip it. */
    List<URI> of(MemberAddress member);

    /** Returns the default mapping: the URLs that the member advertises. */
    static MemberEndpoints advertised() {
        return MemberAddress::clientUrls;
    }
}
