package dev.pinwheel.etcd.embedded.api.v3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.journal.Effect;
import dev.pinwheel.etcd.embedded.journal.Entry;
import dev.pinwheel.etcd.embedded.request.Requests;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The journal counts both writes when an application retries a put that timed out but was applied. */
final class V3JournalTest {
    private static final Requests PUTS = Requests.path("/" + V3Client.PUT);

    @AutoClose
    private final EmbeddedEtcd etcd = EmbeddedEtcd.builder()
            .members(3)
            .requestTimeout(Duration.ofMillis(100))
            .electionTimeout(Duration.ofMinutes(10))
            .start();

    private final EmbeddedMember leader = etcd.members().get(0);
    private final EmbeddedMember follower = etcd.members().get(1);

    @Test
    void writeCommittedAfterTimeout_isCounted() throws IOException {
        leader.isolate();
        assertThat(put(leader)).isEqualTo(14);
        assertThat(etcd.journal().entries(PUTS)).extracting(Entry::effect).containsExactly(Effect.PENDING);
        leader.heal();

        assertRetryIsSecondWrite();
    }

    @Test
    void writeThatOnlyOtherMembersApplied_isCounted() throws IOException {
        follower.holdBack();
        assertThat(put(follower)).isEqualTo(14);

        assertRetryIsSecondWrite();
    }

    private void assertRetryIsSecondWrite() throws IOException {
        assertThat(put(leader)).isZero();
        assertThat(etcd.journal().applied(PUTS))
                .extracting(entry -> entry.appliedIndex().orElseThrow())
                .containsExactly(2L, 3L);
    }

    private static int put(EmbeddedMember member) throws IOException {
        return new V3Client(member.uri()).put("k", "v").code();
    }
}
