package dev.pinwheel.etcd.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.Exchange;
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
        var newBuilder = new OlderApiLoader().loadClass(client.getName()).getMethod("builder");
        Object builder = newBuilder.invoke(null);

        assertThatThrownBy(() -> newBuilder.getReturnType().getMethod("build").invoke(builder))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("etcd-api 0.11 or later", "etcd-bom");
    }

    /** Loads a copy of Pinwheel that lacks {@code Exchange.withdraw}, by renaming that method in the class file. */
    private static final class OlderApiLoader extends ClassLoader {
        OlderApiLoader() {
            super(ApiVersionTest.class.getClassLoader());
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
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = file.readAllBytes();
                if (name.equals(Exchange.class.getName())) {
                    code = new String(code, ISO_8859_1)
                            .replace("withdraw", "obsolete")
                            .getBytes(ISO_8859_1);
                }
                return defineClass(name, code, 0, code.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }
}
