package dev.pinwheel.etcd.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;

/** Tests interoperability with a Go program that uses {@code clientv3/naming/endpoints}. */
@Tag("slow")
class GoEndpointsTest extends DiscoveryFixture {
    private static final String NOTE = "<ü/\"x\">";

    @Test
    @Timeout(600) // The first run downloads and compiles the Go client.
    void servicesInGoAndJava_findEachOther() throws IOException, InterruptedException {
        String program = Programs.require("go");
        ApplicationContext context = startShop(HOST, PORT, DISCOVERY + "metadata.note=" + NOTE);

        Process go = new ProcessBuilder(program, "run", ".", member.uri().toString())
                .directory(new File("src/test/go/endpoints"))
                .redirectErrorStream(true)
                .start();

        assertThat(new String(go.getInputStream().readAllBytes(), UTF_8))
                .contains(KEY + " shop.test:8080 map[note:" + NOTE + "]\n");
        assertThat(go.waitFor()).isZero();
        awaitHosts(context, "pay", "[fd00::7]");
        ServiceInstance pay =
                context.getBean(DiscoveryClient.class).getInstances("pay").get(0);
        assertThat(pay.getInstanceId()).isEqualTo("one");
        assertThat(pay.getPort()).isEqualTo(9000);
        assertThat(pay.getMetadata()).isEqualTo(Map.of("note", NOTE, "weight", "2"));
    }
}
