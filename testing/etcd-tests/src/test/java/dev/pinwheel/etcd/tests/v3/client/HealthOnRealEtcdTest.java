package dev.pinwheel.etcd.tests.v3.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.EndpointHealth;
import dev.pinwheel.etcd.EndpointHealth.Status;
import dev.pinwheel.etcd.tests.support.SharedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests health checks against a real etcd member. */
@Tag("real-etcd")
@Tag("more-etcd")
class HealthOnRealEtcdTest {
    @RegisterExtension
    static final SharedEtcd SERVER = new SharedEtcd();

    @ParameterizedTest
    @ValueSource(strings = {"NOSPACE", "CORRUPT"})
    void memberWithAnAlarm_isUnhealthy(String alarm) throws Exception {
        EtcdClient client = SERVER.client();
        assertThat(client.health().isWhole()).isTrue();

        activate(alarm, client);
        try {
            EndpointHealth health = client.health().endpoints().get(0);
            assertThat(health.status()).isEqualTo(Status.UNHEALTHY);
            assertThat(health.description()).contains(alarm);
        } finally {
            client.maintenance().alarms().forEach(client.maintenance()::disarm);
        }
        assertThat(client.health().isWhole()).isTrue();
    }

    /** Raises an alarm through the JSON gateway, to simulate a full or corrupt database. */
    private static void activate(String alarm, EtcdClient client) throws Exception {
        URI endpoint = client.endpoints().get(0);
        String member = Long.toUnsignedString(
                Long.parseUnsignedLong(client.members().list().get(0).id(), 16));
        String body = "{\"action\":\"ACTIVATE\",\"memberID\":\"" + member + "\",\"alarm\":\"" + alarm + "\"}";
        HttpRequest request = HttpRequest.newBuilder(endpoint.resolve("/v3/maintenance/alarm"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
}
