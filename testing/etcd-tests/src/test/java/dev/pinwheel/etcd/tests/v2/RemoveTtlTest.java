package dev.pinwheel.etcd.tests.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.RawRequest;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd returns U+FFFD both for that character and for bytes that are not UTF-8. */
@Tag("real-etcd")
class RemoveTtlTest {

    @Test
    void removeTtl_keepsTheBytesOfTheValue() {
        try (RealEtcd server = RealEtcd.startVersion("3.4", 1, "--enable-v2");
                EtcdV2Client client =
                        Transports.client().endpoints(server.endpoints()).build()) {
            KeysApi keys = client.keys();
            put(client, "/latin1", "value=caf%E9&ttl=600");
            put(client, "/utf8", "value=caf%EF%BF%BD&ttl=600");
            Node before = keys.get("/latin1").node();

            assertThatThrownBy(() -> keys.removeTtl("/latin1"))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("not valid UTF-8");
            assertThat(keys.removeTtl("/utf8").node().ttl()).isEmpty();

            assertThat(keys.get("/latin1").node().expiration()).isEqualTo(before.expiration());
            assertThat(put(client, "/latin1", "value=x&prevValue=caf%E9")).isEqualTo(200);
            assertThat(put(client, "/utf8", "value=x&prevValue=caf%EF%BF%BD")).isEqualTo(200);
        }
    }

    private static int put(EtcdV2Client client, String key, String form) {
        return client.call(RawRequest.of("PUT", "/v2/keys" + key).withBody("application/x-www-form-urlencoded", form))
                .status();
    }
}
