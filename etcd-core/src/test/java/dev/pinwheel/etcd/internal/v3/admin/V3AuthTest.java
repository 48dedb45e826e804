package dev.pinwheel.etcd.internal.v3.admin;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.auth.PermissionType;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests the v3 auth calls send. */
class V3AuthTest {
    private final ScriptedEtcd etcd = new ScriptedEtcd();

    @AutoClose
    private final EtcdClient client = etcd.builder().endpoints("a:1").build();

    @ParameterizedTest // C15
    @CsvSource(delimiter = '|', textBlock = """
            9 | authentication is not enabled                      | false
            3 | authentication failed, invalid user ID or password | true
            """)
    void isEnabled_sendsOnlyALogin(int code, String error, boolean expected) {
        etcd.transport().onAny(_ -> grpcError(code, "etcdserver: " + error));

        assertThat(client.auth().isEnabled()).isEqualTo(expected);
        assertThat(methods()).containsExactly("Auth/Authenticate");
    }

    @Test
    void grant_withoutARoleName_sendsNothing() {
        assertThatIllegalArgumentException().isThrownBy(() -> grantRead(""));

        assertThat(methods()).isEmpty();
    }

    @Test // C14
    void grant_whenTheRoleCannotBeRead_isNotApplied() {
        etcd.transport().onAny(_ -> ScriptedTransport.reset());

        assertThatThrownBy(() -> grantRead("app"))
                .isInstanceOfSatisfying(
                        EtcdException.class,
                        failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED))
                .hasMessageContaining("grant READ");
        assertThat(methods()).containsOnly("Auth/RoleGet");
    }

    @Test // C14
    void grant_toARoleWithAnInvalidRangeElsewhere_isSent() {
        byte[] fromCToA = new FakeMember().message("\22\6\22\1c\32\1a".getBytes(ISO_8859_1));
        etcd.transport().onAny(_ -> new Reaction.Grpc(fromCToA, Headers.of("grpc-status", "0")));

        grantRead("app");

        assertThat(methods()).containsExactly("Auth/RoleGet", "Auth/RoleGrantPermission");
    }

    private void grantRead(String role) {
        client.auth().roles().grant(role, PermissionType.READ, KeyRange.key("k"));
    }

    private List<String> methods() {
        return etcd.transport().sent().stream()
                .map(request -> request.uri().getPath().replace("/etcdserverpb.", ""))
                .toList();
    }
}
