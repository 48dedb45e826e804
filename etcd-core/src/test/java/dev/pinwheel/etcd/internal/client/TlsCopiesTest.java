package dev.pinwheel.etcd.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.ClientBuilder;
import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.testing.Options;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code ETCDCTL_CACERT} makes the client rebuild its {@link Tls}, so it would drop an option that it doesn't know. */
class TlsCopiesTest {

    static Stream<Named<Tls>> settings() throws NoSuchAlgorithmException {
        Tls plain = Tls.of(SSLContext.getDefault());
        // The client certificate is part of the context, and the variable deliberately enables hostname verification.
        return Options.each(Tls.class, () -> plain, Set.of("withClientCertificate", "withoutHostnameVerification"));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void caFromTheEnvironment_keepsEveryOtherOption(Tls earlier, @TempDir Path dir) throws Exception {
        byte[] anyCa = earlier.trustManager().getAcceptedIssuers()[0].getEncoded();
        Path file = Files.write(dir.resolve("ca.der"), anyCa);
        List<Object> configured = new ArrayList<>();
        Object builder = Proxy.newProxyInstance(
                ClientBuilder.class.getClassLoader(), new Class<?>[] {ClientBuilder.class}, (proxy, _, arguments) -> {
                    configured.add(arguments[0]);
                    return proxy;
                });

        new EtcdctlVariables(Map.of("ETCDCTL_CACERT", file.toString()))
                .configure((ClientBuilder<?, ?>) builder, Optional.of(earlier));

        assertThat(configured)
                .singleElement()
                .as("EtcdctlVariables.tls must copy the option")
                .usingRecursiveComparison()
                .ignoringFields("context", "trustManager", "isTrustKnown")
                .isEqualTo(earlier);
    }
}
