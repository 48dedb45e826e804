package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.VirtualThreadPolicy;
import dev.pinwheel.etcd.spi.support.ConnectFailures;
import dev.pinwheel.etcd.transport.apache.ApacheTransportFactory;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.transport.okhttp.OkHttpTransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiVersionTest {
    @ParameterizedTest
    @ValueSource(classes = {EtcdClient.class, EtcdV2Client.class})
    void build_withAnOlderApi_namesTheFix(Class<?> client) throws Exception {
        ClassLoader loader = new OlderApiLoader(VirtualThreadPolicy.class);
        var newBuilder = loader.loadClass(client.getName()).getMethod("builder");
        Object builder = newBuilder.invoke(null);

        assertThatThrownBy(() -> newBuilder.getReturnType().getMethod("build").invoke(builder))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("etcd-core needs etcd-api 0.14 or later", "etcd-bom");
    }

    /** If etcd-core and etcd-api are both outdated, only the transport can detect the version mismatch. */
    @ParameterizedTest
    @ValueSource(
            classes = {
                JdkTransportFactory.class,
                ApacheTransportFactory.class,
                JettyTransportFactory.class,
                OkHttpTransportFactory.class
            })
    void createTransport_withAnOlderApi_namesTheFix(Class<?> type) throws Exception {
        ClassLoader loader = new OlderApiLoader(ConnectFailures.class);
        Object factory = loader.loadClass(type.getName()).getConstructor().newInstance();
        Class<?> configType = loader.loadClass(TransportConfig.class.getName());
        Object builder = configType.getMethod("builder").invoke(null);
        Object config = builder.getClass().getMethod("build").invoke(builder);

        assertThatThrownBy(
                        () -> factory.getClass().getMethod("create", configType).invoke(factory, config))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("etcd-transport-", "etcd-api 0.16 or later", "etcd-bom");
    }

    /** Simulates an older etcd-api by hiding a class that was added later. */
    private static final class OlderApiLoader extends ClassLoader {
        private final Class<?> hidden;

        OlderApiLoader(Class<?> hidden) {
            super(ApiVersionTest.class.getClassLoader());
            this.hidden = hidden;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.pinwheel.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(hidden.getName())) {
                throw new ClassNotFoundException(name);
            }
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = file.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }
}
