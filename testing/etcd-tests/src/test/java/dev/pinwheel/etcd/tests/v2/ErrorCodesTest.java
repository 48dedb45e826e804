package dev.pinwheel.etcd.tests.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.embedded.fault.Fault;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.RawResponse;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.KeysException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which requests trigger each v2 error code, and how the client reports each code. */
class ErrorCodesTest {
    private static final Set<ErrorCode> SERVER_FAILURES =
            EnumSet.of(ErrorCode.RAFT_INTERNAL, ErrorCode.DURING_LEADER_ELECTION, ErrorCode.CLIENT_INTERNAL);

    /** A request that etcd 3.4 refuses with an error code. */
    private record RefusedCall(ErrorCode code, int status, String method, String target, String form) {
        RawRequest request() {
            RawRequest request = RawRequest.of(method, "/v2/keys" + target);
            return form.isEmpty() ? request : request.withBody("application/x-www-form-urlencoded", form);
        }

        @Override
        public String toString() {
            return code + ": " + method + " " + target + " " + form;
        }
    }

    private static final List<RefusedCall> REFUSED_CALLS = List.of(
            new RefusedCall(ErrorCode.KEY_NOT_FOUND, 404, "GET", "/none", ""),
            new RefusedCall(ErrorCode.COMPARE_FAILED, 412, "PUT", "/file", "value=x&prevValue=other"),
            new RefusedCall(ErrorCode.NOT_A_FILE, 403, "PUT", "/dir", "value=x"),
            new RefusedCall(ErrorCode.NOT_A_DIRECTORY, 400, "PUT", "/file/x", "value=x"),
            new RefusedCall(ErrorCode.NODE_EXISTS, 412, "PUT", "/file", "value=x&prevExist=false"),
            new RefusedCall(ErrorCode.ROOT_IS_READ_ONLY, 400, "PUT", "/", "value=x"),
            new RefusedCall(ErrorCode.DIRECTORY_NOT_EMPTY, 403, "DELETE", "/dir?dir=true", ""),
            new RefusedCall(ErrorCode.PREV_VALUE_REQUIRED, 400, "PUT", "/file", "value=x&prevValue="),
            new RefusedCall(ErrorCode.TTL_NOT_A_NUMBER, 400, "PUT", "/file", "value=x&ttl=soon"),
            new RefusedCall(ErrorCode.INDEX_NOT_A_NUMBER, 400, "PUT", "/file", "value=x&prevIndex=one"),
            new RefusedCall(ErrorCode.INVALID_FIELD, 400, "GET", "/file?recursive=maybe", ""),
            new RefusedCall(ErrorCode.INVALID_FORM, 400, "PUT", "/file", "value=%zz"),
            new RefusedCall(ErrorCode.REFRESH_VALUE, 400, "PUT", "/file", "value=x&ttl=5&refresh=true"),
            new RefusedCall(ErrorCode.REFRESH_TTL_REQUIRED, 400, "PUT", "/file", "refresh=true"));

    @ParameterizedTest
    @MethodSource("dev.pinwheel.etcd.tests.v2.Cluster$Kind#all")
    void server_sendsErrorCode(Cluster.Kind kind) { // E4
        try (Cluster cluster = kind.start(1);
                EtcdV2Client etcd =
                        Transports.client().endpoints(cluster.endpoints()).build()) {
            etcd.keys().set("/file", "x");
            etcd.keys().set("/dir/child", "x");

            assertThat(REFUSED_CALLS).allSatisfy(refused -> assertRefused(etcd, refused));
        }
    }

    @ParameterizedTest
    @MethodSource("dev.pinwheel.etcd.tests.v2.Cluster$Kind#all")
    @Tag("slow")
    void serverWithFullHistory_sendsEventIndexCleared(Cluster.Kind kind) { // E4
        try (Cluster cluster = kind.start(1);
                EtcdV2Client etcd =
                        Transports.client().endpoints(cluster.endpoints()).build()) {
            etcd.keys().set("/file", "x");
            IntStream.range(0, 1_002).forEach(i -> etcd.keys().set("/busy", "" + i));

            assertRefused(
                    etcd,
                    new RefusedCall(ErrorCode.EVENT_INDEX_CLEARED, 400, "GET", "/file?wait=true&waitIndex=1", ""));
        }
    }

    private static void assertRefused(EtcdV2Client etcd, RefusedCall refused) {
        RawResponse response = etcd.call(refused.request());

        assertThat(response.status()).isEqualTo(refused.status());
        assertThat(response.text()).contains("\"errorCode\":" + refused.code().number() + ",");
    }

    @ParameterizedTest
    @MethodSource("dev.pinwheel.etcd.tests.v2.Cluster$Kind#all")
    void serverWithAuthentication_sendsUnauthorized(Cluster.Kind kind) { // E4
        try (Cluster cluster = kind.start(1);
                EtcdV2Client nobody =
                        Transports.client().endpoints(cluster.endpoints()).build();
                EtcdV2Client root = Transports.client()
                        .endpoints(cluster.endpoints())
                        .credentials(new Credentials("root", "pw"))
                        .build()) {
            nobody.auth().users().add("root", "pw");
            root.auth().enable();
            root.auth().roles().remove("guest");

            KeysException refused = catchThrowableOfType(
                    KeysException.class, () -> nobody.keys().get("/file"));

            assertThat(refused.code()).isEqualTo(ErrorCode.UNAUTHORIZED);
            assertThat(refused).hasMessageContaining("Check the client's credentials");
        }
    }

    @Test
    void memberWithoutQuorum_sendsRaftInternal() { // E4
        try (EmbeddedEtcd cluster = EmbeddedEtcd.builder()
                        .members(3)
                        .requestTimeout(Duration.ofMillis(200))
                        .start();
                EtcdV2Client etcd = Transports.client()
                        .endpoints(cluster.members().get(0).uri().toString())
                        .build()) {
            cluster.members().subList(1, 3).forEach(EmbeddedMember::kill);

            ClusterException failed = catchThrowableOfType(
                    ClusterException.class, () -> etcd.keys().set("/file", "x"));

            assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(failed).hasMessageContaining("(code 300)");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void client_reportsErrorCode(ErrorCode code) { // E4
        int number = code == ErrorCode.UNKNOWN ? 999 : code.number();
        boolean fails = SERVER_FAILURES.contains(code);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdV2Client etcd =
                        Transports.client().endpoints(cluster.endpoints()).build()) {
            cluster.faults()
                    .next(1)
                    .inject(Fault.answer(
                            fails ? 500 : 400,
                            "{\"errorCode\":" + number
                                    + ",\"message\":\"Some words\",\"cause\":\"/foo\",\"index\":7}"));

            if (fails) {
                ClusterException failed = catchThrowableOfType(
                        ClusterException.class, () -> etcd.keys().set("/foo", "x"));
                assertThat(failed).hasMessageContaining("Some words: /foo (code " + number + ")");
            } else {
                KeysException refused = catchThrowableOfType(
                        KeysException.class, () -> etcd.keys().set("/foo", "x"));
                assertThat(refused.code()).isEqualTo(code);
                assertThat(refused.number()).isEqualTo(number);
                assertThat(refused.index()).isEqualTo(7);
                assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                assertThat(refused.detail()).isEqualTo("/foo");
                assertThat(refused)
                        .hasMessageContaining(
                                code == ErrorCode.COMPARE_FAILED ? "Some words (code" : "Some words: /foo");
            }
        }
    }
}
