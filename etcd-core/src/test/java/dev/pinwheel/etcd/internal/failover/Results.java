package dev.pinwheel.etcd.internal.failover;

import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Creates endpoint rings and failed attempts for the failover tests. */
final class Results {
    static final URI A = URI.create("http://a:2379");
    static final URI B = URI.create("http://b:2379");
    static final URI C = URI.create("http://c:2379");

    record Failed(EndpointFailure failure, boolean isSilent) {
        FailoverCall of(FailoverCall call) {
            return call.failed(failure, isSilent);
        }
    }

    private Results() {}

    static EndpointRing abc() {
        return new EndpointRing(List.of(A, B, C), 0, Set.of());
    }

    static EndpointRing ring(int size, int pin, Set<Integer> suspects) {
        List<URI> endpoints = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            endpoints.add(URI.create("http://e" + i + ":2379"));
        }
        List<URI> suspected =
                suspects.stream().filter(i -> i < size).map(endpoints::get).toList();
        return new EndpointRing(endpoints, pin % size, Set.copyOf(suspected));
    }

    static Failed notSent(URI endpoint) {
        return new Failed(refused(endpoint), false);
    }

    static Failed interrupted(URI endpoint) {
        return new Failed(reset(endpoint), false);
    }

    static Failed serverFailure(URI endpoint) {
        return new Failed(
                new EndpointFailure.ServerFailure(endpoint, "500: Raft Internal Error (code 300)", 500), false);
    }

    static Failed silent(URI endpoint) {
        return new Failed(reset(endpoint), true);
    }

    static Failed unreachable(URI endpoint) {
        return new Failed(refused(endpoint), true);
    }

    private static EndpointFailure refused(URI endpoint) {
        return new EndpointFailure.NotSent(
                endpoint, "refused", new TransportException(Kind.CONNECT_FAILED, true, "refused", null));
    }

    private static EndpointFailure reset(URI endpoint) {
        return new EndpointFailure.Interrupted(
                endpoint, "reset", new TransportException(Kind.CONNECTION_LOST, false, "reset", null));
    }
}
