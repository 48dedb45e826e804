package dev.pinwheel.etcd.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.EtcdAutoConfiguration;
import dev.pinwheel.etcd.spring.EtcdDiscoveryAutoConfiguration;
import io.grpc.InsecureServerCredentials;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
class StarterInteropTest extends ChannelFixture {
    @ImportAutoConfiguration({EtcdAutoConfiguration.class, EtcdDiscoveryAutoConfiguration.class})
    static class Shop {}

    @Test
    void resolverAndStarter_readEachOthersEntries() throws IOException {
        int plainPort = serve("plain", InsecureServerCredentials.create());
        int webPort = cluster.endpoints().get(0).getPort(); // Any port that doesn't have the gRPC service will do.
        register(plainPort);

        try (ConfigurableApplicationContext shop = SpringApplication.run(
                Shop.class,
                "--spring.main.banner-mode=off",
                "--spring.application.name=shop",
                "--pinwheel.etcd.endpoints=" + cluster.endpoints().get(0),
                "--pinwheel.etcd.discovery.enabled=true",
                "--pinwheel.etcd.discovery.shutdown-delay=0s",
                "--pinwheel.etcd.discovery.host=127.0.0.1",
                "--pinwheel.etcd.discovery.port=" + webPort,
                "--pinwheel.etcd.discovery.metadata.gRPC_port="
                        + serve("spring", InsecureServerCredentials.create()))) {
            DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);

            awaitResponses(channel("round_robin"), "plain", "spring");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(discovery.getInstances("shop"))
                            .extracting(ServiceInstance::getPort)
                            .containsExactlyInAnyOrder(plainPort, webPort));
        }
    }
}
