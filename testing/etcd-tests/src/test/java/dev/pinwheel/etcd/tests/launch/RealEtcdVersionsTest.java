package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.testing.RealEtcdCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

@Tag("real-etcd")
@Tag("slow")
class RealEtcdVersionsTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void startVersion_startsThatVersion(String version) throws Exception {
        try (RealEtcd etcd = RealEtcd.startVersion(version, 1)) {
            assertThat(version(etcd.members().get(0).endpoint())).contains("\"etcdserver\":\"" + version + ".");
        }
    }

    @ParameterizedTest
    @FieldSource(EtcdVersions.EACH_VERSION)
    void command_afterClose_leavesNoServer(String version) throws Exception {
        URI endpoint;
        try (RealEtcdCommand command = RealEtcdCommand.start(version, "--auth")) {
            endpoint = command.endpoints().get(0);
            assertThat(version(endpoint)).contains("\"etcdserver\":\"" + version + ".");
        }
        assertThatThrownBy(() -> version(endpoint)).isInstanceOf(IOException.class);
    }

    private String version(URI endpoint) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(endpoint.resolve("/version")).build();
        return http.send(request, BodyHandlers.ofString()).body();
    }
}
