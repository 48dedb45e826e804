package dev.pinwheel.etcd.internal.cluster;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.EndpointSelection;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.NoLeaderException;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that syncing the member list does not downgrade an HTTPS client to HTTP (C9). */
class SyncOverHttpsTest {
    private static final URI SEED = URI.create("https://seed:2379");

    private final ScriptedTransport transport =
            new ScriptedTransport().onAny(_ -> text(200, "application/json", "{\"etcdserver\":\"3.4.23\"}"));

    @Test
    void sync_whenMembersAdvertiseOnlyHttp_failsAndSaysWhy() {
        transport.onPath("seed", "/v2/members", members("http://a:2379"));
        try (EtcdV2Client client = secure().build()) {
            assertThatThrownBy(client::sync)
                    .isInstanceOf(InvalidResponseException.class)
                    .hasMessageContaining("m0: http://a:2379 is not https, but this client uses https endpoints")
                    .hasMessageContaining("--advertise-client-urls")
                    .hasMessageContaining("allowHttpEndpoints()");

            assertThat(client.endpoints()).containsExactly(SEED);
            assertThat(transport.hosts()).containsOnly("seed");
        }
    }

    @Test
    void sync_takesOnlyTheHttpsUrls() {
        transport.onPath("seed", "/v2/members", members("http://a:2379", "https://b:2379"));
        try (EtcdV2Client client = secure().build()) {
            assertThat(client.sync()).containsExactly(URI.create("https://b:2379"));
        }
    }

    @Test
    void sync_withHttpFromTheMapping_skipsIt() {
        transport.onPath("seed", "/v2/members", members("https://a:2379"));
        try (EtcdV2Client client = secure().memberEndpoints(_ -> List.of(URI.create("http://a.outside:2379")))
                .build()) {
            assertThatThrownBy(client::sync).hasMessageContaining("http://a.outside:2379 is not https");
        }
    }

    @Test
    void sync_whenHttpIsAllowed_takesIt() {
        transport.onPath("seed", "/v2/members", members("http://a:2379"));
        try (EtcdV2Client client = secure().allowHttpEndpoints().build()) {
            assertThat(client.sync()).containsExactly(URI.create("http://a:2379"));
        }
    }

    @Test
    void syncOfAMixedClient_takesNoOtherHttpEndpoints() {
        transport.onPath("seed", "/v2/members", members("http://a:2379", "http://b:2379", "https://c:2379"));
        try (EtcdV2Client client =
                secure().endpoints("https://seed:2379", "http://a:2379").build()) {
            assertThat(client.sync())
                    .containsExactlyInAnyOrder(URI.create("http://a:2379"), URI.create("https://c:2379"));
        }
    }

    @Test
    void sync_afterSettingAnHttpEndpoint_takesNoOtherHttpEndpoints() {
        transport.onPath("a", "/v2/members", members("http://a:2379", "http://b:2379"));
        try (EtcdV2Client client = secure().build()) {
            client.setEndpoints("http://a:2379");

            assertThat(client.sync()).containsExactly(URI.create("http://a:2379"));
            assertThat(transport.hosts()).containsOnly("a");
        }
    }

    @Test
    void sync_whenOnlyTheLeaderAdvertisesHttp_keepsTheEndpoints() {
        transport
                .onPath("seed", "/v2/members", members("https://a:2379", "http://b:2379"))
                .onPath("seed", "/v2/members/leader", etcd(200, member("m1", "http://b:2379")));
        try (EtcdV2Client client =
                secure().endpointSelection(EndpointSelection.LEADER).build()) {
            assertThatThrownBy(client::sync)
                    .isInstanceOf(NoLeaderException.class)
                    .hasMessageContaining("m1: http://b:2379 is not https");
            assertThat(client.endpoints()).containsExactly(SEED);
        }
    }

    private EtcdV2Client.Builder secure() {
        return clientOf(transport, "seed").endpoints(SEED.toString()).credentials(new Credentials("root", "secret"));
    }

    private static ScriptedTransport.Reaction members(String... urls) {
        String list = Stream.of(urls)
                .map(url -> member("m" + List.of(urls).indexOf(url), url))
                .collect(Collectors.joining(","));
        return etcd(200, "{\"members\":[" + list + "]}");
    }

    private static String member(String name, String url) {
        return "{\"id\":\"" + name + "\",\"name\":\"" + name + "\",\"peerURLs\":[],\"clientURLs\":[\"" + url + "\"]}";
    }
}
