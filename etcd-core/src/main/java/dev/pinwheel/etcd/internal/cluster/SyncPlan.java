package dev.pinwheel.etcd.internal.cluster;

import dev.pinwheel.etcd.MemberAddress;
import dev.pinwheel.etcd.MemberEndpoints;
import dev.pinwheel.etcd.internal.failover.Endpoints;
import dev.pinwheel.etcd.spi.ServerText;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The endpoints derived from a member list (C1, C5, C9).
 *
 * @param endpoints the usable endpoints of all members, without duplicates
 * @param skipped the members and URLs that cannot be used
 */
record SyncPlan(List<URI> endpoints, List<Skipped> skipped) {

    /** Why a member, or one of its URLs, was skipped. */
    record Skipped(MemberAddress member, String reason) {
        @Override
        public String toString() {
            return ServerText.printable(member.name().isEmpty() ? member.id() : member.name()) + ": " + reason;
        }
    }

    static SyncPlan of(List<MemberAddress> members, MemberEndpoints mapping, Predicate<URI> isSafe) {
        Set<URI> endpoints = new LinkedHashSet<>();
        List<Skipped> skipped = new ArrayList<>();
        for (MemberAddress member : members) {
            if (member.clientUrls().isEmpty()) {
                skipped.add(new Skipped(member, "it has not started yet, so it has no client URLs"));
                continue;
            }
            List<URI> mapped = mapping.of(member);
            if (mapped.isEmpty()) {
                skipped.add(new Skipped(member, "the memberEndpoints mapping returned no endpoint for it"));
            }
            for (URI url : mapped) {
                try {
                    endpoints.add(usable(url, isSafe));
                } catch (IllegalArgumentException unusable) {
                    skipped.add(new Skipped(member, String.valueOf(unusable.getMessage())));
                }
            }
        }
        return new SyncPlan(List.copyOf(endpoints), List.copyOf(skipped));
    }

    private static URI usable(URI url, Predicate<URI> isSafe) {
        URI endpoint = Endpoints.parse(url);
        if (!isSafe.test(endpoint)) {
            throw new IllegalArgumentException(
                    ServerText.printable(endpoint.toString()) + " is not https, but this client uses https endpoints."
                            + " Start the member with an https URL in --advertise-client-urls,"
                            + " map it with memberEndpoints(...), or allow clear text with allowHttpEndpoints()");
        }
        return endpoint;
    }
}
