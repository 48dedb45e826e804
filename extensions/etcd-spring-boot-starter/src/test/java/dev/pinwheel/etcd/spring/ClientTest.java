package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.Identity;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.util.StringUtils;

class ClientTest extends ApplicationFixture {
    @ParameterizedTest
    @ValueSource(strings = {"", "jdk", "apache"})
    void clientWithNamespace_worksAndIsClosed(String transport) {
        ConfigurableApplicationContext context =
                start("pinwheel.etcd.namespace=n/", "pinwheel.etcd.transport=" + transport);
        EtcdClient client = context.getBean(EtcdClient.class);

        client.kv().put("a", "1");
        context.close();

        assertThat(etcd.kv().get("n/a")).isPresent();
        assertThatThrownBy(() -> client.kv().get("a")).hasMessageContaining("closed");
    }

    @Test
    void keepEndpointOrder_shufflesNothing() {
        List<URI> given = IntStream.range(0, 10)
                .mapToObj(i -> member.uri().resolve("/" + i))
                .toList();
        String endpoints = given.stream().map(URI::toString).collect(Collectors.joining(","));

        new ApplicationContextRunner()
                .withUserConfiguration(EtcdAutoConfiguration.class)
                .withPropertyValues(
                        "pinwheel.etcd.endpoints=" + endpoints,
                        "pinwheel.etcd.keep-endpoint-order=true",
                        "pinwheel.etcd.transport=jdk")
                .run(context -> assertThat(context.getBean(EtcdClient.class).endpoints())
                        .isEqualTo(given));
    }

    @Test
    void concurrentGets_areBatchedUnlessThePropertyIsFalse() {
        EtcdClient unbatched = start("pinwheel.etcd.batch-gets=false").getBean(EtcdClient.class);
        EtcdClient usual = start().getBean(EtcdClient.class);

        await().pollDelay(Duration.ZERO).until(() -> sendsBatches(usual));
        assertThat(sendsBatches(unbatched)).isFalse();
    }

    private boolean sendsBatches(EtcdClient client) {
        cluster.journal().clear();
        for (int round = 0; round < 10; round++) {
            var gets = IntStream.range(0, 100).mapToObj(i -> client.async().kv().get("k" + i));
            gets.toList().forEach(CompletableFuture::join);
        }
        return !cluster.journal().entries(Requests.path("/etcdserverpb.KV/Txn")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {",", " , "})
    void endpointsWithATrailingComma_serveImportAndClient(String end) {
        etcd.kv().put("app/shop/limit", "3");

        ApplicationContext context = start(IMPORT, "pinwheel.etcd.endpoints=" + member.uri() + end);

        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(3);
        assertThat(context.getBean(EtcdClient.class).endpoints()).containsExactly(member.uri());
    }

    @ParameterizedTest
    @ValueSource(strings = {",", "a:1,,", "a:1,,b:1", ",a:1"})
    void otherEmptyEndpoints_areRejected(String endpoints) {
        new ApplicationContextRunner()
                .withUserConfiguration(EtcdAutoConfiguration.class)
                .withPropertyValues("pinwheel.etcd.endpoints=" + endpoints, "pinwheel.etcd.transport=jdk")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("empty"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void passwordWithATrailingLineBreak_servesImportAndClient(String end) {
        etcd.kv().put("app/shop/limit", "3");
        enableAuthentication();

        ApplicationContext context =
                start(IMPORT, "pinwheel.etcd.username=root" + end, "pinwheel.etcd.password=" + SECRET + end);

        assertThat(context.getBean(Shop.class).getLimit()).isEqualTo(3);
        assertThat(context.getBean(EtcdClient.class).kv().get("app/shop/limit")).isPresent();
    }

    @Test
    void customizers_runInOrderAfterProperties() {
        sources.add(Customizers.class);

        assertThat(start().getBean(EtcdClient.class).endpoints())
                .containsExactly(member.uri().resolve("/last"));
    }

    static class Customizers {
        @Bean
        @Order(2)
        EtcdClientBuilderCustomizer last(EtcdConnectionDetails details) {
            return builder -> builder.endpoints("http://" + details.endpoints().get(0) + "/last");
        }

        @Bean
        @Order(1)
        EtcdClientBuilderCustomizer first(EtcdConnectionDetails details) {
            return builder -> builder.endpoints("http://" + details.endpoints().get(0) + "/first");
        }
    }

    @Test
    void ownClient_replacesStartersAndReloadWorks() {
        sources.add(OwnClient.class);
        ApplicationContext context = start(OPTIONAL_IMPORT);

        etcd.kv().put("app/shop/limit", "3");

        assertThat(context.getBeanNamesForType(EtcdClient.class)).containsExactly("own");
        await().until(() -> context.getBean(Shop.class).getLimit() == 3);
    }

    static class OwnClient {
        @Bean
        EtcdClient own(EtcdConnectionDetails details) {
            return builder(details.endpoints().get(0)).build();
        }
    }

    @Test
    void embeddedWithoutItsJar_namesDependency() {
        new ApplicationContextRunner()
                .withUserConfiguration(EtcdAutoConfiguration.class)
                .withClassLoader(new FilteredClassLoader(EmbeddedEtcd.class))
                .withPropertyValues("pinwheel.etcd.endpoints=embedded")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("etcd:etcd-embedded"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pinwheel.etcd.config.watch=false", IMPORT})
    void sslBundle_withHttpEndpoint_failsAndNamesTheProperties(String property) {
        String[] properties = {
            property,
            "pinwheel.etcd.endpoints=http://127.0.0.1:1",
            "pinwheel.etcd.ssl.bundle=etcd",
            "spring.ssl.bundle.pem.etcd.truststore.certificate="
                    + CertificateAuthority.create().certificatePem()
        };

        assertThatThrownBy(() -> start(properties))
                .hasMessageContaining("Use https:// in pinwheel.etcd.endpoints, or remove pinwheel.etcd.ssl.bundle")
                .hasMessageNotContaining("allowHttpEndpoints");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"jdk", "apache"})
    void sslBundle_servesImportAndIsReloaded(String transport) {
        CertificateAuthority authority = CertificateAuthority.create();
        Identity identity = authority.issue(CertificateSpec.client("shop"));
        try (EmbeddedEtcd secure =
                EmbeddedEtcd.builder().members(1).tls(authority.mutualTls()).start()) {
            String[] properties = {
                "pinwheel.etcd.endpoints=" + secure.endpoints().get(0).getAuthority(),
                "pinwheel.etcd.ssl.bundle=etcd",
                "pinwheel.etcd.config.watch=false",
                "pinwheel.etcd.transport=" + transport,
                "spring.ssl.bundle.pem.etcd.truststore.certificate=" + authority.certificatePem(),
                "spring.ssl.bundle.pem.etcd.keystore.certificate=" + identity.certificatePem(),
                "spring.ssl.bundle.pem.etcd.keystore.private-key=" + identity.privateKeyPem()
            };
            start(properties).getBean(EtcdClient.class).kv().put("app/shop/color", "blue");
            ApplicationContext context = start(StringUtils.addStringToArray(properties, IMPORT));
            EtcdClient client = context.getBean(EtcdClient.class);
            assertThat(context.getBean(Shop.class).getColor()).isEqualTo("blue");
            assertThat(client.health().isAvailable()).isTrue();

            DefaultSslBundleRegistry bundles = context.getBean(DefaultSslBundleRegistry.class);
            SslBundle good = bundles.getBundle("etcd");
            SslStoreBundle withoutKey =
                    SslStoreBundle.of(null, null, good.getStores().getTrustStore());
            SslStoreBundle withoutAuthority = SslStoreBundle.of(good.getStores().getKeyStore(), null, null);
            for (SslStoreBundle bad : List.of(withoutKey, withoutAuthority)) {
                bundles.updateBundle("etcd", SslBundle.of(bad));
                secure.members().get(0).resetConnections();
                await().untilAsserted(() ->
                        assertThatThrownBy(() -> client.kv().get("a")).hasMessageContaining("certificat"));
                bundles.updateBundle("etcd", good);
                await().until(() -> client.health().isAvailable());
            }
        }
    }
}
