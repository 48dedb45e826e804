package dev.pinwheel.etcd.internal.failover;

import static dev.pinwheel.etcd.internal.failover.Results.A;
import static dev.pinwheel.etcd.internal.failover.Results.B;
import static dev.pinwheel.etcd.internal.failover.Results.C;
import static dev.pinwheel.etcd.internal.failover.Results.abc;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RingHolderTest {

    @Test // F2
    void sameSeed_sameOrder() {
        EndpointRing one = EndpointRing.shuffled(List.of(A, B, C), new SplittableRandom(7));
        EndpointRing other = EndpointRing.shuffled(List.of(A, B, C), new SplittableRandom(7));

        assertThat(one).isEqualTo(other);
    }

    @Test // F2
    void clients_spreadOverTheEndpoints() {
        Set<URI> firsts = LongStream.range(0, 100)
                .mapToObj(seed -> EndpointRing.shuffled(List.of(A, B, C), new SplittableRandom(seed))
                        .first())
                .collect(Collectors.toSet());

        assertThat(firsts).containsExactlyInAnyOrder(A, B, C);
    }

    @Test // F7
    void resultFromTheCurrentRing_isApplied() {
        RingHolder ringHolder = new RingHolder(abc());

        ringHolder.report(abc(), ring -> ring.pinnedTo(B));

        assertThat(ringHolder.current().first()).isEqualTo(B);
    }

    @Test // F7
    void resultFromAReplacedRing_isDropped() {
        RingHolder ringHolder = new RingHolder(abc());
        EndpointRing startedFrom = ringHolder.current();
        URI d = URI.create("http://d:2379");
        EndpointRing next = new EndpointRing(List.of(d, A, B), 0, Set.of());
        ringHolder.replace(next);

        ringHolder.report(startedFrom, ring -> ring.pinnedTo(B));

        assertThat(ringHolder.current()).isEqualTo(next);
    }

    @Test // F7
    void concurrentFailedWrites_moveThePinOnce() {
        RingHolder ringHolder = new RingHolder(abc());
        EndpointRing startedFrom = ringHolder.current();

        ringHolder.report(startedFrom, ring -> ring.movedOnFrom(A));
        ringHolder.report(startedFrom, ring -> ring.movedOnFrom(A));

        assertThat(ringHolder.current().first()).isEqualTo(B);
    }

    @Test // F7
    void concurrentFailovers_keepAHealthyPin() {
        RingHolder ringHolder = new RingHolder(abc());
        EndpointRing startedFrom = ringHolder.current();

        ringHolder.report(startedFrom, ring -> ring.pinnedTo(B));
        ringHolder.report(startedFrom, ring -> ring.pinnedTo(C));

        assertThat(ringHolder.current().first()).isEqualTo(B);
    }

    @Test // F14
    void newSuspect_otherCallsStillChangeTheRing() {
        RingHolder ringHolder = new RingHolder(abc());
        EndpointRing startedFrom = ringHolder.current();
        ringHolder.report(startedFrom, ring -> ring.suspecting(Set.of(C)));

        ringHolder.report(startedFrom, ring -> ring.pinnedTo(B));

        assertThat(ringHolder.current().fromPin()).containsExactly(B, A, C);
    }

    @Test // C1
    void sameEndpoints_keepOrderAndPin() {
        RingHolder ringHolder = new RingHolder(abc().pinnedTo(B));

        ringHolder.replace(new EndpointRing(List.of(C, B, A), 0, Set.of()));

        assertThat(ringHolder.current()).isEqualTo(abc().pinnedTo(B));
    }

    @Test // F14
    void suspect_losesThePin() {
        EndpointRing ring = abc().suspecting(Set.of(B)).suspecting(Set.of(A));

        assertThat(ring.endpoints().get(ring.pin())).isEqualTo(C);
        assertThat(ring.fromPin()).containsExactly(C, A, B);
    }

    @Test // F14
    void allSuspect_orderAndPinStay() {
        EndpointRing ring = abc().pinnedTo(B);

        assertThat(ring.suspecting(Set.of(A, B, C)).fromPin()).isEqualTo(ring.fromPin());
    }

    @Test
    void resultOfARemovedEndpoint_changesNothing() {
        URI gone = URI.create("http://gone:2379");

        assertThat(abc().pinnedTo(gone)).isEqualTo(abc());
        assertThat(abc().movedOnFrom(gone)).isEqualTo(abc());
        assertThat(abc().suspecting(Set.of(gone))).isEqualTo(abc());
    }

    @Test // C10.3
    void areMajority_afterSync_countsConfiguredAndSyncedEndpointsSeparately() {
        URI balancer = URI.create("http://balancer:2379");
        RingHolder ringHolder = new RingHolder(EndpointRing.of(balancer));
        ringHolder.replace(abc().fallingBackTo(List.of(balancer)));

        assertThat(ringHolder.areMajority(Set.of(balancer))).isTrue();
        assertThat(ringHolder.areMajority(Set.of(A, B))).isTrue();
        assertThat(ringHolder.areMajority(Set.of(A))).isFalse();
    }

    @Test // C10.3
    void areMajority_afterNewEndpoints_ignoresTheOldOnesForStreamsToo() {
        RingHolder ofCalls = new RingHolder(EndpointRing.of(A));
        RingHolder ofStreams = ofCalls.newFollower();
        ofCalls.configure(List.of(A, B, C));
        ofCalls.replace(abc());

        assertThat(ofCalls.areMajority(Set.of(A))).isFalse();
        assertThat(ofStreams.areMajority(Set.of(A))).isFalse();
    }

    @Test // C10.3, C10.6
    void areMajority_ofAHostname_countsItsServers() {
        URI name = URI.create("http://etcd:2379");
        RingHolder ringHolder = new RingHolder(EndpointRing.of(name));
        List<String> addresses = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "fd00::1", "fd00::2", "fd00::3");
        ringHolder.useAddresses(Map.of("etcd", new Addresses(addresses)));
        URI first = Targets.of(name, "10.0.0.1");

        assertThat(ringHolder.areMajority(Set.of(first, Targets.of(name, "10.0.0.2"))))
                .isTrue();
        assertThat(ringHolder.areMajority(Set.of(first, Targets.of(name, "fd00::1"))))
                .isFalse();
    }
}
