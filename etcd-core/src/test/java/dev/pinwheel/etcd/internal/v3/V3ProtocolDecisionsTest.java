package dev.pinwheel.etcd.internal.v3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EndpointFailure;
import dev.pinwheel.etcd.MemberAddress;
import dev.pinwheel.etcd.internal.client.VirtualTime;
import dev.pinwheel.etcd.internal.engine.ApiCall;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Evidence;
import dev.pinwheel.etcd.internal.protocol.FailedAttempt;
import dev.pinwheel.etcd.internal.protocol.InvalidResponse;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.protocol.Response;
import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.v3.wire.KvRequests;
import dev.pinwheel.etcd.internal.v3.wire.Namespace;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@link V3Protocol} classifies requests and responses for the failover engine. */
class V3ProtocolDecisionsTest {
    private static final URI ENDPOINT = URI.create("http://a:1");

    // Protobuf-encoded members for a MemberListResponse.
    private static final String VOTER_1 = "\22\2\10\1";
    private static final String VOTER_2 = "\22\2\10\2";
    private static final String LEARNER = "\22\4\10\3\50\1";

    private final V3Protocol protocol = new V3Protocol();

    @ParameterizedTest
    @CsvSource({
        "KV/Range, READ, QUORUM",
        "KV/Range, LOCAL_READ, LOCAL_DATA",
        "KV/NewMethod, WRITE, LEADER",
        "Lease/LeaseGrant, WRITE, QUORUM",
        "Lease/LeaseKeepAlive, READ, NONE",
        "Watch/Watch, READ, LEADER",
        "Maintenance/Status, READ, LEADER",
        "Maintenance/MoveLeader, RETRY_SAFE_WRITE, LEADER",
        "Maintenance/Defragment, LOCAL_WRITE, NONE"
    })
    void response_provesQuorum_onlyIfAllowlisted(String method, CallKind kind, Evidence expected) {
        assertThat(protocol.evidence(request(method, kind), 200)).isEqualTo(expected);
        assertThat(protocol.evidence(request(method, kind), 503)).isNotEqualTo(Evidence.QUORUM);
        assertThat(protocol.needsQuorum(request(method, kind))).isEqualTo(expected == Evidence.QUORUM);
    }

    @ParameterizedTest
    @CsvSource({
        "KV/Put, requested lease not found, true",
        "KV/Put, key not found, false",
        "Lease/LeaseRevoke, requested lease not found, false"
    })
    void missingLease_needsConfirmation_exceptInARevocation(String method, String error, boolean expected) {
        assertThat(protocol.needsConfirmation(request(method, CallKind.WRITE), refusal(error)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KV/Range", "KV/Txn"})
    void quorumRead_reusesTheKeyOfAGet(String method) {
        KvRequests requests = new KvRequests(Namespace.NONE);
        Get get = Get.key("mine").serializable();
        byte[] message = method.equals("KV/Txn") ? requests.commit(Txn.when().then(get)) : requests.get(get);

        Request probe = protocol.quorumRead(GrpcCalls.request(method, message, CallKind.LOCAL_READ, method));

        assertThat(requireNonNull(probe.body()).bytes()).asString(ISO_8859_1).contains("mine");
        assertThat(protocol.isQuorumRead(probe)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"200, application/grpc, true", "200, text/html, false", "404, application/grpc, false"})
    void responseWithoutStatus_isALostConnection_onlyIfItBeganAsGrpc(int status, String type, boolean isLost) {
        Response response = new Response(ENDPOINT, status, Headers.of("Content-Type", type), new byte[0], Headers.of());

        assertThat(protocol.classify(HttpRequest.builder("GET", ENDPOINT).build(), 0, response))
                .isInstanceOf(isLost ? FailedAttempt.class : InvalidResponse.class);
    }

    @Test
    void grpcTimeout_endsJustAfterTheDeadline() {
        Deadline deadline =
                Deadline.in(VirtualTime.runtime(), Duration.ofSeconds(1).plusNanos(500_000));

        HttpRequest sent =
                protocol.httpRequest(ENDPOINT, request("Cluster/MemberAdd", CallKind.WRITE), "", Optional.of(deadline));

        assertThat(sent.headers().first("grpc-timeout")).contains("1001m");
    }

    @Test
    void uriCache_holdsAHundredEndpoints() {
        URI cached = uriAt(1);
        IntStream.rangeClosed(2, 100).forEach(this::uriAt);
        assertThat(uriAt(1)).isSameAs(cached);

        uriAt(101);
        assertThat(uriAt(1)).isNotSameAs(cached).isEqualTo(cached);
    }

    @Test // E9
    void login_withOnlyAPasswordAsTheName_hidesIt() {
        assertThat(protocol.proof(new Credentials(":secret", "other")).request())
                .hasToString("the login for user :***");
    }

    @Test
    void learners_areNeitherVotersNorEndpoints() throws UnreadableResponseException {
        assertThat(protocol.isOnlyVoter(success(VOTER_1 + LEARNER))).isTrue();
        assertThat(protocol.isOnlyVoter(success(VOTER_1 + VOTER_2))).isFalse();
        assertThat(protocol.isOnlyVoter(refusal("permission denied"))).isFalse();
        assertThat(read(protocol.members(), VOTER_1 + LEARNER))
                .extracting(MemberAddress::id)
                .containsExactly("1");
    }

    @Test
    void status_givesTheLeader() throws UnreadableResponseException {
        // A StatusResponse with an empty header, a leader ID and two errors.
        String status = "\12\0" + "\40\52" + "\102\16alarm:NOSPACE " + "\102\5other";

        assertThat(read(protocol.leaderId(), status)).isEqualTo("2a");
    }

    @Test
    void onlyAnUnprocessedRequest_showsThatThereIsNoLeader() {
        assertThat(protocol.isWithoutLeader(new EndpointFailure.NotProcessed(ENDPOINT, "no leader")))
                .isTrue();
        assertThat(protocol.isWithoutLeader(new EndpointFailure.ServerFailure(ENDPOINT, "bad gateway", 502)))
                .isFalse();
    }

    @Test
    void connectionClosedByTheServer_suggestsCheckingThePort() {
        assertThat(protocol.suggestionAfter(new TransportException(Kind.CONNECTION_LOST, false, "closed", null)))
                .contains("2379");
        assertThat(protocol.suggestionAfter(new TransportException(Kind.CANCELLED, false, "cancelled", null)))
                .isEmpty();
    }

    private URI uriAt(int port) {
        return protocol.httpRequest(URI.create("http://a:" + port), protocol.localProbe(), "", Optional.empty())
                .uri();
    }

    private static Request request(String method, CallKind kind) {
        return GrpcCalls.request(method, new byte[GrpcCalls.PREFIX_LENGTH], kind, method);
    }

    private static <T> T read(ApiCall<T> call, String message) throws UnreadableResponseException {
        return call.reader().read(call.request(), success(message));
    }

    private static Response success(String message) {
        return response("\0\0\0\0" + (char) message.length() + message, Headers.of("grpc-status", "0"));
    }

    private static Response refusal(String error) {
        return response("", Headers.of("grpc-status", "5", "grpc-message", "etcdserver: " + error));
    }

    private static Response response(String body, Headers trailers) {
        return new Response(
                ENDPOINT, 200, Headers.of("Content-Type", "application/grpc"), body.getBytes(ISO_8859_1), trailers);
    }
}
