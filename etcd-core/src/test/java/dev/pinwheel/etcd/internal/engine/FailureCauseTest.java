package dev.pinwheel.etcd.internal.engine;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.silenceWhileConnecting;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.ClusterException;
import dev.pinwheel.etcd.DeadlineExceededException;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a failed call's message names the real cause (E2, F12). */
class FailureCauseTest {
    @Test
    void deadlineBetweenRounds_reportsWhyTheLastEndpointFailed() {
        FakeNetwork network =
                new FakeNetwork(at -> _ -> at.equals("a") ? grpcError(14, "etcdserver: no leader") : refuse());
        try (EtcdClient client = network.client("http://a:1", "http://b:1").build()) {
            DeadlineExceededException late = catchThrowableOfType(
                    DeadlineExceededException.class,
                    () -> client.withDeadline(ofMillis(950)).kv().get("k"));

            assertThat(late)
                    .hasMessageContaining("(2 of 2 endpoints tried). Last attempt: http://b:1: cannot connect")
                    .hasMessageNotContaining("waiting");
            assertThat(late.getSuppressed()[0]).hasMessageContaining("no leader");
        }
    }

    @Test
    void deadlineAtTheStartOfARound_keepsThePreviousRoundsFailures() {
        AtomicInteger reads = new AtomicInteger();
        FakeNetwork network = new FakeNetwork(_ ->
                _ -> reads.getAndIncrement() == 0 ? grpcError(14, "etcdserver: no leader") : silenceWhileConnecting());
        try (EtcdClient client = network.client("http://a:1").build()) {
            DeadlineExceededException late = catchThrowableOfType(
                    DeadlineExceededException.class,
                    () -> client.withDeadline(ofMillis(150)).kv().get("k"));

            assertThat(late.getSuppressed()).hasSize(1);
            assertThat(late.getSuppressed()[0]).hasMessageContaining("no leader");
            assertThat(late).hasMessageEndingWith("the call ended before the request was sent");
        }
    }

    @ParameterizedTest
    @CsvSource({"14, etcdserver: no leader", "8, etcdserver: too many requests"})
    void errorFromEtcd_isNotReportedAsSilence(int code, String error) {
        FakeNetwork network = new FakeNetwork(_ -> _ -> grpcError(code, error));
        try (EtcdClient client = network.client("http://a:1").build()) {
            assertThatThrownBy(() -> client.kv().get("k"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageStartingWith("get \"k\" failed (1 of 1 endpoints tried)\n")
                    .hasMessageContaining(error);
        }
    }

    @Test
    void v2DirectoryTtlError_isNotReportedAsSilence() {
        String error = """
                {"errorCode":300,"message":"Raft Internal Error",
                 "cause":"nodePath /1/dir : Not a file ()","index":0}""";
        ScriptedTransport transport = new ScriptedTransport().on("a", etcd(500, error));
        try (EtcdV2Client client = clientOf(transport, "a").build()) {
            assertThatThrownBy(() -> client.keys().refresh("/dir", ofSeconds(60)))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageStartingWith(
                            "PUT /v2/keys/dir failed and was not retried, because etcd may have received it (")
                    .hasMessageContaining("directory's TTL");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatHangsBeforeTheRequestIsSent_mentionsTheHandshake(boolean hasResponseTimeout) {
        EtcdClient.Builder builder = new FakeNetwork(_ -> _ -> silenceWhileConnecting())
                .client("http://a:1")
                .deadline(ofSeconds(30));
        try (EtcdClient client = (hasResponseTimeout ? builder.responseTimeout(ofSeconds(25)) : builder).build()) {
            assertThatThrownBy(() -> client.kv().get("k"))
                    .isInstanceOf(ClusterException.class)
                    .hasMessageContaining((hasResponseTimeout ? "timed out after 25 s" : "timed out")
                            + " while connecting or waiting for the server's handshake");
        }
    }
}
