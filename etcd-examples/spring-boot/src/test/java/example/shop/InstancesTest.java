package example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.EmbeddedMember;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.watch.WatchEvent;
import dev.pinwheel.etcd.v3.watch.Watcher;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;
import org.springframework.web.client.RestClient;

/** Whole instances with their web servers, on a cluster whose members can fail. */
class InstancesTest {
    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(3);

    @Test
    void leaderStops_otherInstanceRunsTheJob() {
        try (ConfigurableApplicationContext first = start();
                EtcdClient etcd =
                        EtcdClient.builder().endpoints(cluster.endpoints()).build()) {
            String leader = address(first);
            await().until(() -> get(first, "/cluster").contains(leader + " at "));
            try (ConfigurableApplicationContext second = start();
                    Watcher reports = etcd.kv().watch(KeyRange.key(ReportJob.LAST_REPORT))) {
                await().until(() -> get(first, "/cluster").contains(address(second)));
                for (int i = 0; i < 5; i++) {
                    assertThat(((WatchEvent.Put) reports.next()).entry().value())
                            .startsWith(leader);
                }

                first.close();

                await().untilAsserted(() -> assertThat(get(second, "/cluster"))
                        .contains(address(second) + " at ")
                        .doesNotContain(leader));
            }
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
            assertThat(get(shop, "/actuator/metrics")).contains("etcd.config.refresh", "db.client.operation.duration");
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
            "--instance.host=127.0.0.1",
            "--report.interval=100ms",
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
