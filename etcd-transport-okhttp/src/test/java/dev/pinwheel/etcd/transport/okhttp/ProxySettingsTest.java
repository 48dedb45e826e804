package dev.pinwheel.etcd.transport.okhttp;

import static dev.pinwheel.etcd.tck.server.Scripts.answering;
import static dev.pinwheel.etcd.tck.server.Scripts.ok;

import dev.pinwheel.etcd.tck.fixture.Fixture;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
class ProxySettingsTest {

    @ParameterizedTest
    @CsvSource({
        "unset, unset, etcd",
        "unset, own, selected",
        "unset, jvm, jvm",
        "null, unset, jvm",
        "null, own, selected",
        "none, own, etcd",
        "own, own, fixed"
    })
    void customizer_decidesWhoReceivesTheRequest(String proxy, String selector, String receiver) throws Exception {
        ProxySelector before = ProxySelector.getDefault();
        try (Fixture servers = OkHttpFixtures.fixture()) {
            ProxySelector.setDefault(ProxySelector.of(startProxy(servers, "jvm")));
            Consumer<OkHttpClient.Builder> customizer = builder -> {
                switch (proxy) {
                    case "null" -> builder.proxy(null);
                    case "none" -> builder.proxy(Proxy.NO_PROXY);
                    case "own" -> builder.proxy(new Proxy(Proxy.Type.HTTP, startProxy(servers, "fixed")));
                    default -> {}
                }
                switch (selector) {
                    case "jvm" -> builder.proxySelector(ProxySelector.getDefault());
                    case "own" -> builder.proxySelector(ProxySelector.of(startProxy(servers, "selected")));
                    default -> {}
                }
            };
            try (Fixture fixture = OkHttpFixtures.fixture(customizer)) {
                fixture.get(servers.plain(answering(ok("etcd")))).awaitBody(receiver);
            }
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    private static InetSocketAddress startProxy(Fixture servers, String name) {
        URI uri = servers.plain(answering(ok(name))).uri("/");
        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }
}
