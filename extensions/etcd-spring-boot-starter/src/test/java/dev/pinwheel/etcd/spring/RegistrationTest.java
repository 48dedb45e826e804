package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

@Tag("slow")
class RegistrationTest extends DiscoveryFixture {
    /** Don't change the expected keys and values, because other versions must be able to read them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            +host=a +metadata.zone=eu local.management.port=8080 | services/shop/a:8080 | {"zone":"eu"}
            +host=a +port=443 +secure=true +name=pay +prefix=x/  | x/pay/a:443          | {"secure":"true"}
            +host=fd00::7 local.management.port=81 | services/shop/[fd00::7]:8080 | {"management.port":"81"}
            server.address=127.0.0.2 server.ssl.bundle=web | services/shop/127.0.0.2:8080 | {"secure":"true"}
            +host=a server.ssl.bundle=web server.ssl.enabled=false | services/shop/a:8080 | {}
            """)
    void ready_writesKeyWithLease(String properties, String key, String metadata) {
        startShop((properties.replace("+", DISCOVERY) + " " + PORT).split(" ", -1));

        KeyValue entry = awaitKey(key);

        String address = key.substring(key.lastIndexOf('/') + 1);
        String service = key.substring(0, key.lastIndexOf('/'));
        assertThat(entry.value().replace("\\/", "/"))
                .isEqualTo("{\"Op\":0,\"Addr\":\"" + address + "\",\"Metadata\":" + metadata + ",\"PinwheelService\":\""
                        + service + "\"}");
        assertThat(etcd.leases().times(entry.leaseId()).granted()).hasSeconds(15);
    }

    @Test
    void unknownSslProperty_doesNotMarkTheInstanceSecure() {
        assumeTrue(ClassUtils.isPresent("org.springframework.boot.web.server.Ssl", null), "needs Boot's web server");
        startShop(HOST, PORT, "server.ssl.keystore-dir=/etc/tls");

        assertThat(awaitKey(KEY).value()).doesNotContain("secure");
    }

    @Test
    void failFastOfSpringCloud_findsTheRegistration() {
        sources.add(WithAutoRegistration.class);
        startShop(HOST, PORT, "spring.cloud.service-registry.auto-registration.fail-fast=true");

        awaitKey(KEY);
    }

    @ImportAutoConfiguration(AutoServiceRegistrationAutoConfiguration.class)
    static class WithAutoRegistration {}

    @Test
    void shutdown_leavesTheKeyOfANewerProcess(CapturedOutput output) {
        ConfigurableApplicationContext context = startShop(HOST, PORT, LONG_TTL);
        awaitLog(output, "registered in etcd");
        etcd.kv().put(KEY, "{\"Addr\":\"shop.test:8080\"}");
        KeyValue newer = awaitKey(KEY);

        context.close();

        assertThat(etcd.kv().get(KEY)).contains(newer);
    }

    @Test
    void serverOnAllAddresses_registersOneOfThem() {
        ApplicationContext context = startShop(PORT, "server.address=0.0.0.0");

        awaitHosts(context, "shop", context.getEnvironment().getRequiredProperty("spring.cloud.client.ip-address"));
    }

    @Test
    void readinessGoesBackAndForth_keyFollows() {
        ConfigurableApplicationContext context = startShop(HOST, PORT, LONG_TTL);
        awaitKey(KEY);

        for (int i = 0; i < 50; i++) {
            AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
            AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
        }
        awaitNoLease();
        AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
        AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
        awaitKey(KEY);

        context.stop();
        assertThat(etcd.kv().get(KEY)).isEmpty();
        context.start();
        awaitKey(KEY);
    }

    @Test
    void shutdown_deletesTheKeyAndThenWaits() {
        ConfigurableApplicationContext context = startShop(HOST, PORT, LONG_TTL, DISCOVERY + "shutdown-delay=1h");
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        awaitHosts(context, "shop", "shop.test");
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Thread closing = new Thread(() -> closed.complete(close(context)));

        closing.start();

        try {
            await().until(() -> discovery.getInstances("shop").isEmpty());
            await().during(Duration.ofMillis(300)).until(() -> !closed.isDone());
        } finally {
            closing.interrupt();
        }
        assertThat(closed).succeedsWithin(LIMIT);
    }

    @Test
    void etcdAwayAtTheStart_registersAndFindsLater(CapturedOutput output) {
        member.kill();
        ApplicationContext context = startShop(HOST, PORT);
        assertThat(hosts(context, "shop")).isEmpty();
        assertThat(context.getBean(DiscoveryClient.class).getServices()).isEmpty();
        awaitLog(output, "failed to register");

        member.restart();

        awaitHosts(context, "shop", "shop.test");
        assertThat(output).containsOnlyOnce("failed to register").containsOnlyOnce("discovery cannot read");
    }

    @Test
    @Tag("real-time")
    void etcdSilentAtTheShutdown_delaysItByFiveSeconds(CapturedOutput output) {
        ConfigurableApplicationContext context = startShop(HOST, PORT);
        awaitLog(output, "registered in etcd");
        member.pause();

        // Shutdown waits up to 5 s to deregister, and then up to 3 s while the client tries to revoke the lease.
        assertThat(CompletableFuture.supplyAsync(() -> close(context), task -> new Thread(task).start()))
                .succeedsWithin(Duration.ofSeconds(9));
    }

    @Test
    void noWebServer_doesNotRegister(CapturedOutput output) {
        startShop(HOST);

        assertThat(output).contains("not registering in etcd", DISCOVERY + "port");
    }

    @ParameterizedTest
    @CsvSource({"name, a/b", "host, a:80", "port, 0", "prefix, services", "ttl, 0"})
    void invalidProperty_failsTheStart(String name, String value, CapturedOutput output) {
        assertStartFails(
                output,
                List.of(DISCOVERY + name + " cannot be"),
                DISCOVERY + "enabled=true",
                "spring.application.name=shop",
                DISCOVERY + name + "=" + value);
    }

    private KeyValue awaitKey(String key) {
        return await().until(() -> etcd.kv().get(key), entry -> entry.isPresent())
                .orElseThrow();
    }

    private void awaitNoLease() {
        await().until(() -> etcd.leases().list().isEmpty());
    }

    private static boolean close(ConfigurableApplicationContext context) {
        context.close();
        return true;
    }
}
