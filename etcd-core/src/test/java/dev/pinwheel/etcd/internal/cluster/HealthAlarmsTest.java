package dev.pinwheel.etcd.internal.cluster;

import static dev.pinwheel.etcd.internal.client.ScriptedTransport.grpcError;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.internal.client.FakeMember;
import dev.pinwheel.etcd.internal.client.FakeNetwork;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import org.junit.jupiter.api.Test;

/** Tests where a v3 health check finds the alarms (C13). */
class HealthAlarmsTest {
    private static final URI A = URI.create("http://a:1");
    private static final Reaction DENIED = grpcError(7, "etcdserver: permission denied");
    private static final EndpointHealth FULL =
            new EndpointHealth(A, EndpointHealth.Status.UNHEALTHY, "has an alarm: memberID:42 alarm:NOSPACE");

    private final FakeMember member = new FakeMember();

    /** An {@code AlarmResponse} with a NOSPACE alarm of member 42. */
    private final Reaction listedAlarm = response("\22\4\10\52\20\1");

    @Test
    void statusWithAlarm_isUnhealthy() {
        Reaction status = response("\102\32memberID:42 alarm:NOSPACE " + "\102\5other");

        assertThat(health(status, DENIED)).isEqualTo(FULL);
    }

    @Test
    void statusWithoutAlarm_listsNoAlarms() {
        assertThat(health(response(""), listedAlarm).isHealthy()).isTrue();
    }

    @Test
    void statusDenied_listsTheAlarms() {
        assertThat(health(DENIED, listedAlarm)).isEqualTo(FULL);
        assertThat(health(DENIED, response("")).isHealthy()).isTrue();
    }

    @Test
    void statusAndListDenied_staysHealthy() {
        assertThat(health(DENIED, DENIED).isHealthy()).isTrue();
    }

    private EndpointHealth health(Reaction status, Reaction alarms) {
        FakeNetwork network = new FakeNetwork(_ -> request -> {
            if (FakeMember.is(request, "Status")) {
                return status;
            }
            return FakeMember.is(request, "Alarm") ? alarms : member.apply(request);
        });
        try (EtcdClient client = network.client(A.toString()).build()) {
            return client.health(A);
        }
    }

    private Reaction response(String fields) {
        return new Reaction.Grpc(member.message(fields.getBytes(ISO_8859_1)), Headers.of("grpc-status", "0"));
    }
}
