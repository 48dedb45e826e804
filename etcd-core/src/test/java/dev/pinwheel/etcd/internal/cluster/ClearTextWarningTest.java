package dev.pinwheel.etcd.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.internal.client.ScriptedEtcd;
import dev.pinwheel.etcd.testing.ClientLog;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warning about a list in which only some endpoints say https, on a client without TLS settings (F1.1). */
class ClearTextWarningTest {
    private static final String MIXED = "https://a:2379,b:2379";

    private final EtcdClient.Builder builder = new ScriptedEtcd().builder();

    @AutoClose
    private final ClientLog log = new ClientLog();

    @Test
    void endpointWithoutScheme_besideHttps_usesHttpAndWarnsOnce() {
        try (EtcdClient client = builder.endpoints(MIXED).build()) {
            assertThat(client.endpoints()).contains(URI.create("http://b:2379"));
            client.setEndpoints("https://a:2379,c:2379");
        }

        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("[http://b:2379]", "Use https://", "allowHttpEndpoints()");
    }

    @Test
    void setEndpoints_withSuchAList_warns() {
        try (EtcdClient client = builder.endpoints("a:2379").build()) {
            client.setEndpoints("https://a:2379", "http://b:2379", "c");
        }

        assertThat(warnings()).singleElement().asString().contains("[http://c:2379]");
    }

    @Test
    void allowHttpEndpoints_silencesTheWarning() {
        builder.endpoints(MIXED).allowHttpEndpoints().build().close();

        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "http://a:2379,b", "https://a:2379,http://b:2379", "https://a:2379,https://b:2379"})
    void unambiguousList_causesNoWarning(String endpoints) {
        builder.endpoints(endpoints).build().close();

        assertThat(warnings()).isEmpty();
    }

    private List<String> warnings() {
        return log.warningsContaining("clear text");
    }
}
