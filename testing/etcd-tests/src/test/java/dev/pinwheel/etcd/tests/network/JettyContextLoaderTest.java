package dev.pinwheel.etcd.tests.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.transport.jetty.JettyTransportFactory;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.util.component.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds a class loader's first Jetty client on a thread whose context class loader cannot see Jetty. That is the case
 * on the common pool in a Spring Boot jar.
 */
@Tag("slow")
class JettyContextLoaderTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void build_withForeignContextLoader_worksAndLeavesItToUserCode(boolean usesTls) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create();
        EmbeddedEtcd.Builder cluster = EmbeddedEtcd.builder().members(1);
        ClassLoader foreign = ClassLoader.getPlatformClassLoader();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (EmbeddedEtcd etcd = (usesTls ? cluster.tls(authority.serverTls()) : cluster).start();
                URLClassLoader application = new URLClassLoader(classPath(), foreign)) {
            Thread.currentThread().setContextClassLoader(foreign);

            Object seen = application
                    .loadClass(Application.class.getName())
                    .getMethod("write", String.class, SSLContext.class)
                    .invoke(null, etcd.endpoints().get(0).toString(), authority.clientContext());

            assertThat(seen).isEqualTo(Set.of(foreign));
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(foreign);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** On Java 25, NIO completion handlers run on such a thread. */
    @Test
    void build_onThreadWhoseLoaderCannotChange_works() {
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(1)) {
            ClassLoader other = new ClassLoader(getClass().getClassLoader()) {};
            FutureTask<Set<ClassLoader>> write = new FutureTask<>(
                    () -> Application.write(etcd.endpoints().get(0).toString(), SSLContext.getDefault()));

            new Thread(write) {
                @Override
                public ClassLoader getContextClassLoader() {
                    return other;
                }

                @Override
                public void setContextClassLoader(ClassLoader loader) {
                    throw new SecurityException("setContextClassLoader");
                }
            }.start();

            assertThat(write).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    private static URL[] classPath() throws IOException {
        List<URL> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        return entries.toArray(URL[]::new);
    }

    /** The code that runs with its own copy of Pinwheel and Jetty. */
    public static final class Application {
        private Application() {}

        /** Writes a key, and returns the context class loaders that a customizer and its listeners had. */
        public static Set<ClassLoader> write(String endpoint, SSLContext tls) {
            Set<ClassLoader> seen = ConcurrentHashMap.newKeySet();
            Runnable record = () -> seen.add(Thread.currentThread().getContextClassLoader());
            EtcdClient.Builder builder = EtcdClient.builder()
                    .endpoints(endpoint)
                    .transport(new JettyTransportFactory().customize(jetty -> runInUserCode(jetty, record)))
                    .responseTimeout(Duration.ofMinutes(1))
                    .deadline(Duration.ofMinutes(1));
            try (EtcdClient client = (endpoint.startsWith("https") ? builder.tls(Tls.of(tls)) : builder).build()) {
                client.kv().put("k", "v");
            }
            return seen;
        }

        private static void runInUserCode(HttpClient jetty, Runnable task) {
            task.run();
            jetty.addEventListener(new LifeCycle.Listener() {
                @Override
                public void lifeCycleStarted(LifeCycle started) {
                    task.run();
                }
            });
            jetty.getRequestListeners().addBeginListener(_ -> task.run());
        }
    }
}
