package dev.pinwheel.etcd.internal.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.failover.EndpointRing;
import dev.pinwheel.etcd.internal.failover.RingHolder;
import dev.pinwheel.etcd.internal.protocol.Evidence;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.v2.RedirectPolicy;
import java.net.URI;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.json.JsonFactory;

/** Tests which v2 responses prove that their member has a quorum (F13.14). */
class V2ProtocolTest {
    private final JsonFactory json = new JsonFactory();
    private final RingHolder ring = new RingHolder(new EndpointRing(List.of(URI.create("http://a:1")), 0, Set.of()));
    private final V2Protocol protocol =
            new V2Protocol(json, new MembersOperations(json), new Redirects(RedirectPolicy.always(), ring));

    @ParameterizedTest
    @CsvSource({
        "200, QUORUM",
        "201, QUORUM",
        "404, QUORUM",
        "412, QUORUM",
        "307, NONE",
        "400, NONE",
        "401, LOCAL_DATA",
        "500, NONE",
        "503, NONE"
    })
    void writeOrQuorumRead_provesAQuorum_onlyIfRaftHasDecidedItsStatus(int status, Evidence expected) {
        Request write = Request.write("PUT", "/v2/keys/k", null);
        Request read = new Request("GET", "/v2/keys/k", "quorum=true", null, CallKind.READ);

        assertThat(protocol.evidence(write, status)).isEqualTo(expected);
        assertThat(protocol.evidence(read, status)).isEqualTo(expected);
    }
}
