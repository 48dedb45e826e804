package example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Kv;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;
import org.springframework.web.client.RestClient;

/** Runs complete shop instances, including their web servers, against a three-member embedded cluster. */
class InstancesTest {
    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    @Test
    void twoInstances_runTheJobOnce() {
        String atLeast = "--report.lock-at-least=30s";
        try (ConfigurableApplicationContext first = start("--report.cron=-", atLeast);
                ConfigurableApplicationContext second = start("--report.cron=* * * * * *", atLeast)) {
            Kv kv = first.getBean(EtcdClient.class).kv();
            await().until(() -> kv.get(ReportJob.LAST_REPORT).isPresent());

            first.getBean(ReportJob.class).report();

            assertThat(kv.get(ReportJob.LAST_REPORT).orElseThrow().version()).isOne();
            await().untilAsserted(() -> assertThat(get(first, "/cluster")).contains(address(first), address(second)));
        }
    }

    @Test
    void instanceShutsDown_callsByNameGoToTheOther() {
        try (ConfigurableApplicationContext first = start("--shop.greeting=first");
                ConfigurableApplicationContext second = start("--shop.greeting=second", "--management.server.port=0")) {
            await().until(() -> get(first, "/relay").startsWith("first"));
            await().until(() -> get(first, "/relay").startsWith("second"));

            second.close();

            for (int i = 0; i < 4; i++) {
                assertThat(get(first, "/relay")).startsWith("first");
            }
        }
    }

    @Test
    void memberStops_actuatorShowsIt() {
        try (ConfigurableApplicationContext shop = start()) {
            shop.getBean(EtcdClient.class).kv().put("config/shop/app.yaml", "shop.limit: 3\ndb.password: s3cret\n");
            cluster.members().get(2).kill();

            await().untilAsserted(() -> {
                assertThat(get(shop, "/greeting")).isEqualTo("hello, take up to 3");
                assertThat(get(shop, "/actuator/health/etcd")).contains("\"UP\"", "UNREACHABLE");
            });
            assertThat(get(shop, "/actuator/metrics")).contains("etcd.config.refresh", "etcd.client.operation.duration");
            assertThat(get(shop, "/actuator/env")).contains("db.password").doesNotContain("s3cret");

            cluster.members().subList(0, 2).forEach(EmbeddedMember::kill);

            assertThat(get(shop, "/actuator/health/etcd")).contains("\"DOWN\"");
            assertThat(get(shop, "/actuator/health/readiness")).contains("\"UP\"");
            assertThat(get(shop, "/actuator/health/liveness")).contains("\"UP\"");
            assertThat(get(shop, "/greeting")).isEqualTo("hello, take up to 3");
            cluster.members().forEach(EmbeddedMember::restart);
        }
    }

    private ConfigurableApplicationContext start(String... arguments) {
        String[] common = {
            "--server.port=0",
            "--server.address=127.0.0.1",
            "--pinwheel.etcd.response-timeout=30s",
            "--management.endpoint.env.show-values=always",
            "--pinwheel.etcd.endpoints=" + StringUtils.collectionToCommaDelimitedString(cluster.endpoints())
        };
        return SpringApplication.run(ShopApplication.class, StringUtils.concatenateStringArrays(common, arguments));
    }

    private static String address(ConfigurableApplicationContext shop) {
        return "127.0.0.1:" + shop.getEnvironment().getProperty("local.server.port");
    }

    private static String get(ConfigurableApplicationContext shop, String path) {
        return RestClient.create()
                .get()
                .uri("http://" + address(shop) + path)
                .exchange((request, response) -> response.bodyTo(String.class));
    }
}
