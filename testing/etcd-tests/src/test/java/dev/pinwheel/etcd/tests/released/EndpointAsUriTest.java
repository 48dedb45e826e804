package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule F1: one URI is one endpoint. */
class EndpointAsUriTest {
    @ParameterizedTest
    @ValueSource(strings = {"/zones/a,b", "/team'", "/a,"})
    void path_reachesTheServerWhole(String path) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            List<URI> given = List.of(URI.create(cluster.endpoints().get(0) + path));
            try (EtcdV2Client etcd = Timeouts.forSlowMachine(EtcdV2Client.builder())
                    .transport("okhttp")
                    .endpoints(given)
                    .build()) {
                assertThat(etcd.endpoints()).isEqualTo(given);

                assertThatThrownBy(() -> etcd.keys().get("/k")).isInstanceOf(EtcdException.class);

                assertThat(cluster.journal().entries())
                        .anyMatch(entry -> entry.request().path().equals(path + "/v2/keys/k"));
            }
        }
    }
}
