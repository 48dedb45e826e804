package dev.pinwheel.etcd.internal.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.v2.watch.Phase.Target;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EndpointChoiceTest {
    private static final URI A = URI.create("http://a:2379");
    private static final URI B = URI.create("http://b:2379");
    private static final URI C = URI.create("http://c:2379");

    @Test
    void newWatch_startsAtThePin() {
        assertThat(EndpointChoice.NONE.next(Target.SAME_ENDPOINT, ring(1)).uri())
                .isEqualTo(B);
        assertThat(EndpointChoice.NONE.next(Target.SAME_ENDPOINT, ring(1, B)).uri())
                .isEqualTo(C);
    }

    @Test
    void endpointLeftTheRing_watchContinuesAtThePin() {
        EndpointRing other = EndpointRing.of(C);

        assertThat(at(A).next(Target.SAME_ENDPOINT, other).uri()).isEqualTo(C);
        assertThat(at(A).next(Target.ANOTHER_ENDPOINT, other).uri()).isEqualTo(C);
    }

    @Test // C3
    void bootstrapEndpoint_comesLastAndIsKeptWhileItAnswers() {
        EndpointRing ring = new EndpointRing(List.of(A, B), 0, Set.of()).fallingBackTo(List.of(C));

        assertThat(elsewhere(at(A), ring, 4)).containsExactly(B, C, A, B);
        assertThat(at(C).next(Target.SAME_ENDPOINT, ring).uri()).isEqualTo(C);
    }

    @Test // W4
    void nextEndpoint_followsInTheRing() {
        assertThat(elsewhere(at(B), ring(0), 4)).containsExactly(C, A, B, C);
    }

    @Test // F14
    void nextEndpoint_suspectsComeLast() {
        assertThat(elsewhere(at(A), ring(0, B), 4)).containsExactly(C, B, A, C);
    }

    @Test // F14
    void trustedEndpointsFail_suspectsAreTried() {
        assertThat(elsewhere(at(B), ring(0, A, C), 2)).containsExactly(C, A);
        assertThat(elsewhere(at(A), ring(0, A, C), 3)).containsExactly(B, C, B);
        assertThat(elsewhere(at(A), ring(0, C), 4)).containsExactly(B, C, A, B);
    }

    @Test // F14
    void allSuspect_allAreTried() {
        assertThat(elsewhere(at(A), ring(0, A, B, C), 4)).containsExactly(B, C, A, B);
    }

    @Test // F13
    void suspect_isReplacedByATrustedEndpoint() {
        assertThat(at(A).next(Target.SAME_ENDPOINT, ring(0, A)).uri()).isEqualTo(B);
        assertThat(at(A).next(Target.SAME_ENDPOINT, ring(0, A, B)).uri()).isEqualTo(C);
    }

    @Test // F13
    void suspect_isReplacedByThePin_whichIsHealthy() {
        assertThat(at(B).next(Target.ANOTHER_ENDPOINT, ring(0, B)).uri()).isEqualTo(A);
        assertThat(at(B).next(Target.SAME_ENDPOINT, ring(0, B)).uri()).isEqualTo(A);
    }

    @Test // F13
    void suspectThatAnswers_isNotReplacedByAnotherSuspect() {
        assertThat(at(A).next(Target.SAME_ENDPOINT, ring(0, A, B, C)).uri()).isEqualTo(A);
    }

    @Test
    void endpointThatResponds_startsANewRound() {
        EndpointChoice answered =
                at(A).next(Target.ANOTHER_ENDPOINT, ring(0, C)).answered();

        assertThat(answered.uri()).isEqualTo(B);
        assertThat(answered.next(Target.ANOTHER_ENDPOINT, ring(0, C)).uri()).isEqualTo(A);
    }

    @Test // W4
    void roundIsOver_whenAllWereTried() {
        EndpointRing ring = ring(0, B);
        EndpointChoice one = at(A);
        EndpointChoice two = one.next(Target.ANOTHER_ENDPOINT, ring);
        EndpointChoice three = two.next(Target.ANOTHER_ENDPOINT, ring);

        assertThat(List.of(one.isRoundOver(ring), two.isRoundOver(ring), three.isRoundOver(ring)))
                .containsExactly(false, false, true);
        assertThat(three.next(Target.ANOTHER_ENDPOINT, ring).isRoundOver(ring)).isFalse();
        assertThat(at(A).isRoundOver(EndpointRing.of(A))).isTrue();
    }

    private static EndpointChoice at(URI endpoint) {
        return EndpointChoice.NONE.next(Target.SAME_ENDPOINT, EndpointRing.of(endpoint));
    }

    private static EndpointRing ring(int pin, URI... suspects) {
        return new EndpointRing(List.of(A, B, C), pin, Set.of(suspects));
    }

    private static List<URI> elsewhere(EndpointChoice from, EndpointRing ring, int times) {
        List<URI> asked = new ArrayList<>();
        EndpointChoice now = from;
        for (int i = 0; i < times; i++) {
            now = now.next(Target.ANOTHER_ENDPOINT, ring);
            asked.add(now.uri());
        }
        return asked;
    }
}
