package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.spi.TlsConfig;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a client does not use plaintext where its user has asked for TLS (F1.1, F1.4). */
class EndpointSchemesTest {
    private final Tls tls = Tls.of(SSLContext.getDefault());

    EndpointSchemesTest() throws NoSuchAlgorithmException {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://a:1,b:1            | [https://a:1, https://b:1]
            a:1, "HTTPS://b:1"         | [https://a:1, https://b:1]
            https://a:1,http://b:1,c:1 | [https://a:1, http://b:1, https://c:1]
            http://a:1,b:1             | [http://a:1, http://b:1]
            a:1,b:1                    | [http://a:1, http://b:1]
            """)
    void endpointWithoutScheme_usesHttpsIfAnotherDoes(String given, String expected) {
        try (EtcdClient joined = builder().endpoints(given).build();
                EtcdClient separate = builder().endpoints(given.split(",", -1)).build();
                EtcdClient changed = builder().build()) {
            changed.setEndpoints(given);

            assertThat(List.of(joined, separate, changed))
                    .allSatisfy(client -> assertThat(client.endpoints()).hasToString(expected));
        }
    }

    @Test
    void uriWithoutScheme_besideHttps_usesHttps() {
        try (EtcdClient client = builder()
                .endpoints(List.of(URI.create("b:1"), URI.create("https://a:1")))
                .build()) {
            assertThat(client.endpoints()).hasToString("[https://b:1, https://a:1]");
        }
    }

    @ParameterizedTest
    @CsvSource({"https://a:1, http://b:1", "http://a:1, https://b:1"})
    void setEndpoints_withoutScheme_keepsAClientOnHttps(String first, String second) {
        try (EtcdClient client = builder().endpoints(first).build()) {
            client.setEndpoints(second);
            client.setEndpoints("c:1");

            assertThat(client.endpoints()).hasToString("[https://c:1]");
        }
    }

    @Test
    void tlsWithHttp_inAnyOrder_isRejected() {
        List<EtcdClient.Builder> builders = List.of(
                builder().tls(tls).endpoints("https://a:1,http://b:1"),
                builder().endpoints("http://b:1").tls(tls),
                builder().endpoints(List.of(URI.create("http://b:1"))).tls(tls),
                withTlsInTransportOptions().endpoints("http://b:1"));

        for (EtcdClient.Builder builder : builders) {
            assertThatIllegalArgumentException()
                    .isThrownBy(builder::build)
                    .withMessage("the client has TLS settings, but would send passwords and data to [http://b:1] in"
                            + " clear text. Use https://, or call allowHttpEndpoints() if this is intended");
            try (EtcdClient allowed = builder.allowHttpEndpoints().build()) {
                allowed.setEndpoints("http://c:1", "d:1");
                assertThat(allowed.endpoints()).hasToString("[http://c:1, https://d:1]");
            }
        }
    }

    @Test
    void setEndpoints_withHttpOnATlsClient_changesNothing() {
        try (EtcdClient client = builder().endpoints("a:1").tls(tls).build()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.setEndpoints("https://b:1", "http://c:1"))
                    .withMessageContaining("[http://c:1] in clear text");

            assertThat(client.endpoints()).hasToString("[https://a:1]");
        }
    }

    @Test // F10
    void callToOneMember_overHttp_carriesNoCredentials() {
        FakeMember member = new FakeMember();
        FakeNetwork network = new FakeNetwork(_ -> member);
        URI http = URI.create("http://a:1");
        try (EtcdClient client = network.client("https://a:1")
                .tls(tls)
                .tokenFrom(() -> "s3cret")
                .header("x-api-key", "s3cret")
                .build()) {
            client.maintenance().status(http);
            client.members().list(http);
            client.health(http);
        }

        assertThat(network.transport().sent())
                .filteredOn(request -> request.uri().getScheme().equals("http"))
                .hasSizeGreaterThanOrEqualTo(3)
                .allSatisfy(request -> {
                    assertThat(request.headers().first("token").orElse("")).doesNotContain("s3cret");
                    assertThat(request.headers().first("x-api-key")).isEmpty();
                });
    }

    private EtcdClient.Builder withTlsInTransportOptions() {
        return builder()
                .transportOptions(options -> options.tls(new TlsConfig(tls.context(), tls.trustManager(), true)));
    }

    private static EtcdClient.Builder builder() {
        return new ScriptedEtcd().builder().keepEndpointOrder();
    }
}
