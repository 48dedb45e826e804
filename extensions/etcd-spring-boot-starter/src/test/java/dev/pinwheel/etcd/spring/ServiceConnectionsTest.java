package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetailsFactories;
import org.springframework.boot.docker.compose.core.ConnectionPorts;
import org.springframework.boot.docker.compose.core.ImageReference;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.boot.docker.compose.service.connection.DockerComposeConnectionSource;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.testcontainers.containers.GenericContainer;

/** Tests Testcontainers and Docker Compose service connections without Docker, using stub containers. */
class ServiceConnectionsTest extends ApplicationFixture {
    @ImportAutoConfiguration(ServiceConnectionAutoConfiguration.class)
    static class WithContainer {
        @Bean
        @ServiceConnection(name = "etcd")
        StubContainer etcdContainer(@Value("${mapped.port}") int port) {
            return new StubContainer(port);
        }
    }

    static class StubContainer extends GenericContainer<StubContainer> {
        private final int port;

        StubContainer(int port) {
            super("etcd:stub");
            this.port = port;
        }

        @Override
        public void start() {}

        @Override
        public String getDockerImageName() {
            return "etcd:stub";
        }

        @Override
        public String getHost() {
            return "127.0.0.1";
        }

        @Override
        public Integer getMappedPort(int inside) {
            return inside == 2379 ? port : -1;
        }

        @Override
        public String toString() {
            return getDockerImageName();
        }
    }

    @Test
    void testcontainers_servesClientAndWatch() {
        etcd.kv().put("app/shop/limit", "3");
        sources.add(WithContainer.class);

        ApplicationContext context = start(
                IMPORT,
                "pinwheel.etcd.endpoints=embedded",
                "mapped.port=" + member.uri().getPort());

        assertThat(context.getBean(EtcdClient.class).kv().get("app/shop/limit")).isPresent();
        await().until(() -> context.getBean(Shop.class).getLimit() == 3);
    }

    @ParameterizedTest
    @CsvSource({
        "registry.example/coreos/etcd:v3.6.0, 127.0.0.1, 127.0.0.1:32379",
        "registry.example/etcd-development/etcd, ::1, [::1]:32379",
        "registry.example/etcd:3.6.0-0, host, host:32379",
        "other, host,"
    })
    void compose_knowsTheImages(String image, String host, String endpoint) throws NoSuchMethodException {
        RunningService service = new Service("store", ImageReference.of(image), host, new Ports(), Map.of(), Map.of());
        DockerComposeConnectionSource source = BeanUtils.instantiateClass(
                DockerComposeConnectionSource.class.getDeclaredConstructor(RunningService.class, Environment.class),
                service,
                new StandardEnvironment());

        assertThat(new ConnectionDetailsFactories(getClass().getClassLoader())
                        .getConnectionDetails(source, false)
                        .values())
                .flatMap(details -> ((EtcdConnectionDetails) details).endpoints())
                .isEqualTo(Stream.ofNullable(endpoint).toList());
    }

    record Service(
            String name,
            ImageReference image,
            String host,
            ConnectionPorts ports,
            Map<String, String> env,
            Map<String, String> labels)
            implements RunningService {}

    static class Ports implements ConnectionPorts {
        @Override
        @SuppressWarnings("removal") // Boot 4.1 has only this overload.
        public int get(int inside) {
            return 30_000 + inside;
        }

        @SuppressWarnings("MissingOverride") // Boot 4.1 lacks this method.
        public int get(int inside, String protocol) {
            return get(inside);
        }

        @Override
        public List<Integer> getAll() {
            return List.of();
        }

        @Override
        public List<Integer> getAll(@Nullable String protocol) {
            return List.of();
        }
    }
}
