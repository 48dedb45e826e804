package dev.pinwheel.etcd.tests.v2;

import static dev.pinwheel.etcd.tests.support.Timeouts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.members.Member;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.members.MembersException;
import java.net.URI;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every v2 membership operation on both real and embedded three-member clusters. */
@ParameterizedClass
@MethodSource("dev.pinwheel.etcd.tests.v2.Setup#ofThree")
@Timeout(120)
@Tag("slow")
class MembersMatrixTest {
    /** Supplies URLs at which nothing responds. The members are killed, but their ports stay reserved. */
    @AutoClose
    private static final EmbeddedEtcd DEAD = EmbeddedEtcd.start(3);

    private static final String UNUSED = DEAD.endpoints().get(0).toString();

    private final Setup.Running running;
    private final EtcdV2Client etcd;
    private final MembersApi members;

    MembersMatrixTest(Setup.Running running) {
        this.running = running;
        this.etcd = running.client().build();
        this.members = running.style().members(etcd);
        // Wait until etcd accepts membership changes, which can take 5 s after its members connect.
        String taken = members.list().get(0).peerUrls().get(0).toString();
        await().until(() -> catchThrowable(() -> settled().add(taken)) instanceof MembersException);
    }

    @BeforeAll
    static void killMembers() {
        DEAD.members().forEach(EmbeddedMember::kill);
    }

    @BeforeParameterizedClassInvocation
    static void startCluster(Setup.Running running) {
        running.start();
    }

    @AfterEach
    void close() {
        etcd.close();
    }

    @Test
    void list_returnsAllMembers() {
        List<Member> list = members.list();

        assertThat(list).hasSize(3).allMatch(Member::hasStarted);
        assertThat(list)
                .flatExtracting(Member::clientUrls)
                .extracting(URI::toString)
                .containsExactlyInAnyOrder(running.endpoints());
        assertThat(list).extracting(Member::id).isSortedAccordingTo(MembersMatrixTest::byNumber);
        assertThat(list).extracting(Member::peerUrls).allMatch(urls -> !urls.isEmpty());
    }

    private static int byNumber(String one, String other) {
        return Long.compareUnsigned(Long.parseUnsignedLong(one, 16), Long.parseUnsignedLong(other, 16));
    }

    @Test
    void leader_isOneOfTheMembers() {
        assertThat(members.list()).contains(members.leader());
    }

    @Test
    void member_isAddedUpdatedAndRemoved() {
        Member added = settled().add(UNUSED);
        assertThat(added.name()).isEmpty();
        assertThat(added.hasStarted()).isFalse();
        assertThat(added.peerUrls()).containsExactly(URI.create(UNUSED));
        assertThat(members.list()).hasSize(4).contains(added);

        List<URI> moved = DEAD.endpoints().subList(1, 3);
        settled().update(added.id(), moved.get(0).toString(), moved.get(1).toString());
        assertThat(members.list())
                .filteredOn(member -> member.id().equals(added.id()))
                .singleElement()
                .satisfies(member -> assertThat(member.peerUrls()).containsExactlyInAnyOrderElementsOf(moved));

        settled().remove(added.id());
        assertThat(members.list()).hasSize(3).doesNotContain(added);
        assertThat(refusal(() -> settled().remove(added.id())).isMemberRemoved())
                .isTrue();
        ClusterException gone =
                catchThrowableOfType(ClusterException.class, () -> settled().update(added.id(), UNUSED));
        assertThat(gone.outcome()).as("etcd answers 500 here").isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void refusals_areReported() {
        String taken = members.list().get(0).peerUrls().get(0).toString();

        assertThat(refusal(() -> settled().add(taken)).isPeerUrlTaken()).isTrue();
        assertThat(refusal(() -> settled().update(members.list().get(1).id(), taken))
                        .isPeerUrlTaken())
                .isTrue();
        assertThat(refusal(() -> settled().remove("abc")).isMemberNotFound()).isTrue();
        assertThat(refusal(() -> settled().update("ABC", UNUSED)).serverMessage())
                .isEqualTo("No such member: abc");
        assertThat(refusal(() -> settled().add("ftp://127.0.0.1:1")))
                .hasMessageContaining("URL scheme must be http, https, unix, or unixs: ftp://127.0.0.1:1");
        assertThat(refusal(() -> settled().add("http://127.0.0.1:1/path")).status())
                .isEqualTo(400);
    }

    @Test
    void update_withSamePeerUrl_succeeds() {
        Member one = members.list().get(0);

        settled().update(one.id(), one.peerUrls().get(0).toString());

        assertThat(members.list()).contains(one);
    }

    /**
     * Returns the API once etcd is ready for the next membership change. Raft drops a change that arrives before the
     * leader has marked the previous one as applied, and the request then times out. A write in between prevents that.
     */
    private MembersApi settled() {
        etcd.keys().set("/settled", "yes");
        return members;
    }

    private static MembersException refusal(ThrowingCallable call) {
        return catchThrowableOfType(MembersException.class, call);
    }
}
