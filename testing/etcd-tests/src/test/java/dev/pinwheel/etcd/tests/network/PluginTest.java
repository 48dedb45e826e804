package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.request.Requests;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests class loading when a plug-in and its host application both bundle Pinwheel. The plug-in has only the JDK
 * transport, while the host (this test) has all transports.
 */
@Tag("slow")
class PluginTest {
    /** The delegation order of the plug-in's class loader. */
    enum Order {
        /** The plug-in cannot see the host's classes. */
        ISOLATED,
        PARENT_FIRST,
        CHILD_FIRST
    }

    @ParameterizedTest
    @CsvSource({
        "ISOLATED, false",
        "ISOLATED, true",
        "PARENT_FIRST, false",
        "PARENT_FIRST, true",
        "CHILD_FIRST, false",
        "CHILD_FIRST, true"
    })
    void plugin_buildsClientThatWorks(Order order, boolean isLoaderOfThread) throws Exception {
        ClassLoader host = PluginTest.class.getClassLoader();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1);
                URLClassLoader plugin = loader(order, host)) {
            Thread.currentThread().setContextClassLoader(isLoaderOfThread ? plugin : host);

            Object used = plugin.loadClass(Plugin.class.getName())
                    .getMethod("write", String.class, boolean.class)
                    .invoke(null, etcd.endpoints().get(0).toString(), order == Order.PARENT_FIRST);

            assertThat(used).isSameAs(order == Order.PARENT_FIRST ? host : plugin);
            assertThat(etcd.journal().applied(Requests.path("/etcdserverpb.KV/Put")))
                    .hasSize(1);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** The code that runs inside the plug-in. */
    public static final class Plugin {
        private Plugin() {}

        /** Writes a key, and returns the class loader of the client. */
        public static ClassLoader write(String endpoint, boolean seesSeveralTransports) {
            EtcdClient.Builder builder = EtcdClient.builder()
                    .endpoints(endpoint)
                    .responseTimeout(Duration.ofMinutes(1))
                    .deadline(Duration.ofMinutes(1));
            try (EtcdClient client = (seesSeveralTransports ? builder.transport("jdk") : builder).build()) {
                client.kv().put("k", "v");
                return client.getClass().getClassLoader();
            }
        }
    }

    private static URLClassLoader loader(Order order, ClassLoader host) throws IOException {
        List<URL> jars = new ArrayList<>();
        jars.add(Plugin.class.getProtectionDomain().getCodeSource().getLocation());
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.matches(".*(etcd-(api|core|support|transport-jdk)|jackson-core).*")) {
                jars.add(Path.of(entry).toUri().toURL());
            }
        }
        URL[] path = jars.toArray(URL[]::new);
        return switch (order) {
            case ISOLATED -> new URLClassLoader(path, ClassLoader.getPlatformClassLoader());
            case PARENT_FIRST -> new URLClassLoader(path, host);
            case CHILD_FIRST -> new ChildFirst(path, host);
        };
    }

    /**
     * A child-first class loader, as used for web applications. Resource lookups still include the host's resources.
     */
    private static final class ChildFirst extends URLClassLoader {
        ChildFirst(URL[] path, ClassLoader host) {
            super(path, host);
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            boolean isOwn = findResource(name.replace('.', '/') + ".class") != null;
            return isOwn ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
