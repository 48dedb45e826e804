package dev.pinwheel.etcd.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which endpoint a new stream uses after earlier streams have failed (C3, F14). */
class StreamTargetsTest {
    private static final URI A = URI.create("http://a:1");
    private static final URI B = URI.create("http://b:1");
    private static final URI GIVEN = URI.create("http://given:1");

    private final StreamTargets targets =
            new StreamTargets(new RingHolder(new EndpointRing(List.of(A, B), 1, Set.of(A), List.of(GIVEN))));

    private URI fail() {
        URI first = targets.inOrder().get(0);
        targets.failed(first);
        return first;
    }

    @Test
    void streamsThatFail_reachSuspectsAndLastResort() {
        assertThat(Stream.generate(this::fail).limit(6)).containsExactly(B, A, GIVEN, B, A, GIVEN);
    }

    @Test
    void lastResortThatServes_staysFirst() {
        fail();
        fail();
        targets.served(GIVEN);
        assertThat(targets.inOrder()).startsWith(GIVEN);
    }
}
