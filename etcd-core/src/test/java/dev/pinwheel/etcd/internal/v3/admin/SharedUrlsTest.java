package dev.pinwheel.etcd.internal.v3.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.internal.client.ScriptedTransport.Reaction;
import dev.pinwheel.etcd.spi.Headers;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests members that advertise the same client URL, such as a loopback or load balancer address. */
class SharedUrlsTest {

    @Test
    void list_hasTheUrlsOfSeveralMembersLast() {
        String members = member("http://127.0.0.1:1", "http://a:1", "https://a:2")
                + member("http://127.0.0.1:1", "http://b:1")
                + member("http://127.0.0.2:1", "http://127.0.0.2:1", "http://c:1");
        byte[] response = ("\0\0\0\0" + (char) members.length() + members).getBytes(ISO_8859_1);
        ScriptedEtcd etcd = new ScriptedEtcd().then(_ -> new Reaction.Grpc(response, Headers.of("grpc-status", "0")));

        try (EtcdClient client = etcd.client()) {
            assertThat(client.members().list())
                    .map(member -> member.clientUrls().toString())
                    .containsExactly(
                            "[http://a:1, https://a:2, http://127.0.0.1:1]",
                            "[http://b:1, http://127.0.0.1:1]",
                            "[http://127.0.0.2:1, http://127.0.0.2:1, http://c:1]");
        }
    }

    private static String member(String... clientUrls) {
        return field(2, Stream.of(clientUrls).map(url -> field(4, url)).collect(Collectors.joining()));
    }

    /** Encodes a length-delimited protobuf field. The content must be shorter than 128 bytes. */
    private static String field(int number, String content) {
        return "" + (char) (number << 3 | 2) + (char) content.length() + content;
    }
}
