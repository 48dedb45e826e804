package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.RefusedException.Reason;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.spi.HttpRequest;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which members get passwords and requests for the auth revision during an upgrade from etcd 3.4 (C15.1). */
class UpgradeGuardTest {
    private static final Reaction UNKNOWN_METHOD =
            grpcError(12, "unknown method Downgrade for service etcdserverpb.Maintenance");
    private static final Reaction NO_LEADER = grpcError(14, "etcdserver: no leader");
    private static final Reaction DENIED = grpcError(7, "etcdserver: permission denied");

    /** The responses by host and method. Any other request succeeds, as the check does on an upgraded member. */
    private final Map<String, Reaction> responses = new ConcurrentHashMap<>();

    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AutoClose
    private final EtcdClient client = etcd.builder().endpoints("a:1", "b:1").build();

    @BeforeEach
    void script() {
        etcd.transport().onAny(request -> responses.getOrDefault(name(request), new FakeMember().apply(request)));
    }

    @Test
    void upgradedMember_getsOnlyTheChecks() {
        assertRefused(() -> client.auth().users().add("ann", "secret"), Reason.OTHER, "Finish the upgrade");
        assertRefused(this::changePassword, Reason.OTHER, "Finish the upgrade");
        assertRefused(client.auth()::revision, Reason.OTHER, "Finish the upgrade");

        assertThat(sent()).containsOnly("a Downgrade");
    }

    @Test
    void oldMember_getsThePasswordButNoRequestForTheRevision() {
        responses.put("a Downgrade", UNKNOWN_METHOD);

        changePassword();
        assertRefused(client.auth()::revision, Reason.OTHER, "on etcd 3.4");

        assertThat(sent()).containsOnlyOnce("a UserChangePassword").doesNotContain("a AuthStatus");
    }

    @Test
    void oldMemberIsCutOff_passwordDoesNotReachAnUpgradedOne() {
        cutOffOldMember();

        assertRefused(this::changePassword, Reason.OTHER, "Finish the upgrade");

        assertThat(sent()).doesNotContain("b UserChangePassword");
    }

    @Test
    void oldMemberIsCutOff_anotherOldOneGetsThePassword() {
        cutOffOldMember();
        responses.put("b Downgrade", UNKNOWN_METHOD);

        changePassword();

        assertThat(sent()).containsOnlyOnce("b UserChangePassword");
    }

    @Test // C3
    void onlyAFallbackEndpointWorks_itsOldMemberGetsThePassword() {
        // A member with the ID 1, the name "b" and a client URL.
        byte[] list = new FakeMember().message("\022\021\010\001\022\001b\042\012http://b:1".getBytes(US_ASCII));
        responses.put("a MemberList", new Reaction.Grpc(list, Headers.of("grpc-status", "0")));
        assertThat(client.sync()).containsExactly(URI.create("http://b:1"));
        Reaction reset = ScriptedTransport.reset();
        responses.putAll(Map.of("a Downgrade", UNKNOWN_METHOD, "b Downgrade", reset, "b Range", reset));

        changePassword();

        assertThat(sent()).containsOnlyOnce("a UserChangePassword");
    }

    @Test
    void oldMemberFailsAfterItsCheck_passwordDoesNotFailOver() {
        responses.put("a Downgrade", UNKNOWN_METHOD);
        responses.put("a UserChangePassword", NO_LEADER);

        assertNotApplied(this::changePassword);

        assertThat(sent()).doesNotContain("b UserChangePassword");
    }

    @Test
    void checkGetsNoResponse_passwordIsNotSent() {
        etcd.transport().onAny(_ -> ScriptedTransport.reset());

        assertNotApplied(this::changePassword);

        assertThat(sent()).containsOnly("a Downgrade", "b Downgrade");
    }

    @ParameterizedTest
    @ValueSource(strings = {"later version", "403", "404", "gRPC denial", "no gRPC route"})
    void checkIsRejected_callsAreSent(String rejection) {
        Reaction response = switch (rejection) {
            case "later version" -> grpcError(3, "etcdserver: invalid downgrade target version");
            case "gRPC denial" -> grpcError(7, "permission denied");
            case "no gRPC route" -> grpcError(12, "");
            default -> ScriptedTransport.text(Integer.parseInt(rejection), "text/html", "<html>");
        };
        responses.putAll(Map.of("a Downgrade", response, "b Downgrade", response));

        changePassword();
        assertThat(client.auth().revision()).isZero();

        assertThat(sent()).map(request -> request.substring(2)).containsOnlyOnce("UserChangePassword", "AuthStatus");
    }

    @Test
    void userIsNotRoot_revisionIsNotRequestedBefore36() {
        responses.put("a Downgrade", DENIED);
        responses.put("a HashKV", grpcError(2, "auth: permission denied"));

        assertRefused(client.auth()::revision, Reason.PERMISSION_DENIED, "get the auth revision");

        assertThat(sent()).doesNotContain("a AuthStatus");
    }

    /** etcd takes the user's name from a client certificate, even if there is no such user. */
    @Test
    void userDoesNotExist_revisionIsNotRequestedBefore36() {
        responses.put("a Downgrade", grpcError(9, "etcdserver: user name not found"));
        responses.put("a HashKV", grpcError(2, "auth: user not found"));

        assertRefused(client.auth()::revision, Reason.NOT_FOUND, "get the auth revision");

        assertThat(sent()).doesNotContain("a AuthStatus");
    }

    @Test
    void userIsNotRoot_revisionIsRequestedFromLaterVersions() {
        responses.put("a Downgrade", DENIED);
        responses.put("a HashKV", DENIED);

        assertThat(client.auth().revision()).isZero();

        assertThat(sent()).contains("a AuthStatus");
    }

    private void cutOffOldMember() {
        responses.putAll(
                Map.of("a Downgrade", UNKNOWN_METHOD, "a Range", NO_LEADER, "a UserChangePassword", NO_LEADER));
    }

    private void changePassword() {
        client.auth().users().changePassword("ann", "secret");
    }

    private static void assertRefused(ThrowingCallable call, Reason reason, String text) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason))
                .hasMessageContaining(text);
    }

    private static void assertNotApplied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining("change the password");
    }

    private List<String> sent() {
        return etcd.transport().sent().stream().map(UpgradeGuardTest::name).toList();
    }

    private static String name(HttpRequest request) {
        String path = request.uri().getPath();
        return request.uri().getHost() + " " + path.substring(path.lastIndexOf('/') + 1);
    }
}
