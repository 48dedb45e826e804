package dev.pinwheel.etcd.internal.client;

import static dev.pinwheel.etcd.internal.client.ScriptedClients.clientOf;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.bar;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.etcd;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.redirect;
import static dev.pinwheel.etcd.internal.client.ScriptedTransport.refuse;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class CurlTest {
    private final ScriptedTransport transport = new ScriptedTransport();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void everyAttemptAndRedirect_isReported() {
        transport
                .on("a", refuse())
                .on("b", redirect(307, "http://c:2379/v2/keys/foo"))
                .on("c", bar("set"));
        try (EtcdV2Client client =
                clientOf(transport, "a", "b").curlListener(lines::add).build()) {
            client.keys().set("/foo", "it's");
        }

        assertThat(lines)
                .containsExactly(
                        "curl -g -X PUT 'http://a:2379/v2/keys/foo'"
                                + " -H 'Content-Type: application/x-www-form-urlencoded' --data-raw 'value=it%27s'",
                        "curl -g -X PUT 'http://b:2379/v2/keys/foo'"
                                + " -H 'Content-Type: application/x-www-form-urlencoded' --data-raw 'value=it%27s'",
                        "curl -g -X PUT 'http://c:2379/v2/keys/foo'"
                                + " -H 'Content-Type: application/x-www-form-urlencoded' --data-raw 'value=it%27s'");
    }

    @Test // E9
    void passwords_areNotReported() {
        transport.on("a", etcd(200, "{\"user\":\"alice\",\"roles\":[\"r\"]}"));
        try (EtcdV2Client client = clientOf(transport, "a")
                .credentials(new Credentials("root", "topsecret"))
                .curlListener(lines::add)
                .build()) {
            client.auth().users().add("alice", "hidden", "r");
        }

        assertThat(lines)
                .containsExactly("curl -g -X PUT 'http://a:2379/v2/auth/users/alice' -H 'Authorization: ***'"
                        + " -H 'Content-Type: application/json'"
                        + " --data-raw '{\"user\":\"alice\",\"password\":\"***\",\"roles\":[\"r\"]}'");
    }

    @Test // T2.8
    void callOnTheCallersThread_isReported() {
        transport.on("a", bar("get"));
        try (EtcdV2Client client = clientOf(new CallerRunsTransport(transport), "a")
                .curlListener(lines::add)
                .build()) {
            client.keys().get("/foo");
        }

        assertThat(lines).containsExactly("curl -g 'http://a:2379/v2/keys/foo'");
    }

    @Test
    void throwingListener_changesNothing() {
        transport.on("a", bar("get"));
        try (EtcdV2Client client = clientOf(transport, "a")
                .curlListener(_ -> {
                    throw new IllegalStateException("mine");
                })
                .build()) {
            assertThat(client.keys().get("/foo").node().value()).isEqualTo("bar");
        }
    }
}
