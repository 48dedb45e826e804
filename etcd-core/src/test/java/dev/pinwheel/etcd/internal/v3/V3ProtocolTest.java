package dev.pinwheel.etcd.internal.v3;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.runtime.Deadline;
import dev.pinwheel.etcd.internal.runtime.SystemRuntime;
import dev.pinwheel.etcd.spi.Headers;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class V3ProtocolTest {

    private static Headers headers(String method, Duration deadline) {
        Request request = GrpcCalls.of(method, new byte[5], CallKind.WRITE, method, message -> message)
                .request();
        return new V3Protocol()
                .httpRequest(
                        URI.create("http://a:1"), request, "", Optional.of(Deadline.in(new SystemRuntime(), deadline)))
                .headers();
    }

    @Test // E9
    void login_withAPasswordInTheName_hidesItOnlyInMessages() {
        Request login =
                new V3Protocol().proof(new Credentials("shop:secret", "other")).request();

        assertThat(login.toString()).isEqualTo("the login for user shop:***");
        assertThat(new String(requireNonNull(login.body()).bytes(), StandardCharsets.UTF_8))
                .contains("shop:secret");
    }

    @ParameterizedTest // K1
    @ValueSource(strings = {"KV/Range", "KV/Put", "KV/DeleteRange", "KV/Txn", "Lease/LeaseGrant", "Lease/LeaseRevoke"})
    void callThatMemberLimits_hasNoTimeout(String method) {
        Headers headers = headers(method, Duration.ofSeconds(10));

        assertThat(headers.first("grpc-timeout")).isEmpty();
        assertThat(headers.first("hasleader")).contains("true");
    }

    @ParameterizedTest // K1
    @ValueSource(strings = {"Cluster/MemberUpdate", "Maintenance/MoveLeader", "KV/Compact"})
    void otherCall_hasItsDeadlineInEightDigits(String method) {
        assertThat(headers(method, Duration.ofSeconds(999))
                        .first("grpc-timeout")
                        .orElseThrow())
                .matches("9\\d{5}m");
        assertThat(headers(method, Duration.ofDays(2)).first("grpc-timeout")).contains("99999999m");
    }
}
