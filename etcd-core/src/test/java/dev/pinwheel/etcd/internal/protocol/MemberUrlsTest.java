package dev.pinwheel.etcd.internal.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests member lists with malformed URLs, because etcd 3.4 accepts peer URLs that Java cannot parse. */
class MemberUrlsTest {
    private static final String MALFORMED = "http://u:secret@[127.0.0.1]:2";
    private static final URI CLIENT_URL = URI.create("http://a:1");

    private final Logger log = Logger.getLogger("dev.pinwheel.etcd");
    private final List<String> messages = new CopyOnWriteArrayList<>();

    @BeforeEach
    void recordLog() {
        log.setFilter(entry -> messages.add(entry.getMessage()));
    }

    @AfterEach
    void restoreLog() {
        log.setFilter(null);
    }

    @Test
    void v2_listAndSync_skipAndReportAMalformedUrl() {
        String json = "{'members':[{'id':'1','name':'','peerURLs':['%s'],'clientURLs':['%s']}]}"
                .formatted(MALFORMED, CLIENT_URL)
                .replace('\'', '"');
        ScriptedTransport transport = new ScriptedTransport().onAny(_ -> ScriptedTransport.etcd(200, json));
        try (EtcdV2Client client = ScriptedClients.clientOf(transport, "a").build()) {
            assertThat(client.members().list().get(0).peerUrls()).isEmpty();
            client.sync();
            assertThat(client.endpoints()).containsExactly(CLIENT_URL);
        }
        assertReportedTwice();
    }

    @Test
    void v3_listAndSync_skipAndReportAMalformedUrl() {
        String member = "\10\1\32" + withLength(MALFORMED) + "\42" + withLength(CLIENT_URL.toString());
        byte[] body = ("\0\0\0\0" + withLength("\22" + withLength(member))).getBytes(ISO_8859_1);
        ScriptedEtcd etcd = new ScriptedEtcd();
        etcd.transport().onAny(_ -> new Reaction.Grpc(body, Headers.of("grpc-status", "0")));
        try (EtcdClient client = etcd.client()) {
            assertThat(client.members().list().get(0).peerUrls()).isEmpty();
            client.sync();
            assertThat(client.endpoints()).containsExactly(CLIENT_URL);
        }
        assertReportedTwice();
    }

    private void assertReportedTwice() {
        assertThat(messages)
                .filteredOn(message -> message.contains("http://***@[127.0.0.1]:2"))
                .hasSize(2);
    }

    private static String withLength(String field) {
        return (char) field.length() + field;
    }
}
