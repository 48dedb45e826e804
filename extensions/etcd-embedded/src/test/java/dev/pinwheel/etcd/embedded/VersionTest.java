package dev.pinwheel.etcd.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VersionTest {
    private final Http http = new Http();

    @ParameterizedTest
    @CsvSource({"3.4, 200", "3.5, 200", "3.6, 404", "3.7, 404"})
    void chosenVersion_servesV2OnlyUpTo35(String version, int status) throws IOException, InterruptedException {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.builder().version(version).start()) {
            assertThat(ask(etcd, "/v2/keys/").statusCode()).isEqualTo(status);
            assertThat(ask(etcd, "/version").body()).contains("\"etcdserver\":\"" + version + ".");
        }
    }

    @Test
    void defaultVersion_servesBothApis() throws IOException, InterruptedException {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1)) {
            assertThat(ask(etcd, "/v2/keys/").statusCode()).isEqualTo(200);
            assertThat(ask(etcd, "/version").body()).contains("\"etcdcluster\":\"3.6.0\"");
        }
    }

    @Test
    void unknownVersion_isRefused() {
        assertThatThrownBy(() -> EmbeddedEtcd.builder().version("3.3"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("version must be 3.4, 3.5, 3.6 or 3.7: \"3.3\"");
    }

    private HttpResponse<String> ask(EmbeddedEtcd etcd, String path) throws IOException, InterruptedException {
        return http.ask(etcd.endpoints().get(0), path);
    }
}
