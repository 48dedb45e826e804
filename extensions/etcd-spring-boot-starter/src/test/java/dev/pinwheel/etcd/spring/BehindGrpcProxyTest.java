package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.EtcdVersions;
import dev.pinwheel.etcd.testing.GrpcProxy;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("real-etcd")
@Tag("more-etcd")
class BehindGrpcProxyTest extends DiscoveryFixture {

    @Test // V1.3, V1.5
    void import_startsAndIsStale_whileDiscoveryWorks(CapturedOutput output) {
        sources.add(SimpleMeterRegistry.class);
        try (RealEtcd real = RealEtcd.startVersion(EtcdVersions.V3, 1);
                GrpcProxy proxy = GrpcProxy.start(List.of(real.members().get(0).endpoint()));
                EtcdClient direct = builder(real.endpoints()[0]).build()) {
            direct.kv().put("app/shop.color", "red");
            try (ConfigurableApplicationContext context =
                    startShop(IMPORT, HOST, PORT, "pinwheel.etcd.endpoints=" + proxy.endpoint())) {
                assertThat(context.getBean(Shop.class).getColor()).isEqualTo("red");
                await().untilAsserted(() -> assertThat(states(context)).containsExactly("stale"));
                awaitLog(output, "etcd grpc-proxy");

                direct.kv().put("services/stock/a", "{\"Addr\":\"a:80\"}");
                awaitHosts(context, "stock", "a");
                direct.kv().delete("services/stock/a");
                awaitHosts(context, "stock");
                assertThat(output).doesNotContain("service discovery cannot read");
            }
        }
    }
}
