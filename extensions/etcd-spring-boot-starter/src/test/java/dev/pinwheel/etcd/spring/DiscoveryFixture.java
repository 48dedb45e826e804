package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Provides an application with service discovery. It has no web server, because no test connects to an instance. */
abstract class DiscoveryFixture extends ApplicationFixture {
    static final String DISCOVERY = "pinwheel.etcd.discovery.";
    static final String HOST = DISCOVERY + "host=shop.test";
    static final String PORT = "local.server.port=8080";
    /** A TTL so long that the lease cannot expire during a test. If the key disappears, the lease was revoked. */
    static final String LONG_TTL = DISCOVERY + "ttl=10m";

    static final String KEY = "services/shop/shop.test:8080";

    @ImportAutoConfiguration(EtcdDiscoveryAutoConfiguration.class)
    static class WithDiscovery {}

    DiscoveryFixture() {
        sources.add(WithDiscovery.class);
    }

    /** Starts the "shop" service. The given properties override the defaults. */
    ConfigurableApplicationContext startShop(String... properties) {
        Stream<String> defaults = Stream.of(
                        DISCOVERY + "enabled=true", DISCOVERY + "shutdown-delay=0s", "spring.application.name=shop")
                .filter(standard -> Stream.of(properties)
                        .noneMatch(given -> given.startsWith(standard.substring(0, standard.indexOf('=') + 1))));
        return start(Stream.concat(defaults, Stream.of(properties)).toArray(String[]::new));
    }

    void add(String service, String host) {
        etcd.kv().put("services/" + service + "/" + host, "{\"Op\":0,\"Addr\":\"" + host + ":80\",\"Metadata\":null}");
    }

    static List<String> hosts(ApplicationContext context, String service) {
        return context.getBean(DiscoveryClient.class).getInstances(service).stream()
                .map(ServiceInstance::getHost)
                .toList();
    }

    static void awaitHosts(ApplicationContext context, String service, String... hosts) {
        await().untilAsserted(() -> assertThat(hosts(context, service)).containsExactly(hosts));
    }

    @AfterAll
    static void checkThatThreadsHaveEnded() {
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("etcd-discovery", "etcd-registration"));
    }
}
