package dev.pinwheel.etcd.spi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.testing.Options;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The client passes requests and configurations through {@code toBuilder()}, which copies each option by hand. */
class BuilderCopiesTest {
    private static final int VALID_WINDOW = 2 * 1024 * 1024;

    static Stream<Named<TransportConfig.Builder>> configs() throws NoSuchAlgorithmException {
        Tls tls = Tls.of(SSLContext.getDefault());
        ThreadFactory threads = Thread::new;
        return Options.each(
                TransportConfig.Builder.class,
                TransportConfig::builder,
                Set.of(),
                VALID_WINDOW,
                threads,
                new TlsConfig(tls.context(), tls.trustManager(), true));
    }

    static Stream<Named<HttpRequest.Builder>> requests() {
        return Options.each(
                HttpRequest.Builder.class,
                () -> HttpRequest.builder("POST", URI.create("http://etcd/")),
                Set.of(),
                URI.create("http://other/"),
                Headers.of("name", "value"),
                new byte[1],
                new Route(Optional.empty(), 7));
    }

    @ParameterizedTest
    @MethodSource("configs")
    void transportConfig_toBuilder_keepsEveryOption(TransportConfig.Builder builder) {
        assertThat(builder.build().toBuilder())
                .as("TransportConfig.toBuilder() must copy the option")
                .usingRecursiveComparison()
                .withEqualsForType(Object::equals, ThreadFactory.class)
                .withEqualsForType(Object::equals, TlsConfig.class)
                .isEqualTo(builder);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void httpRequest_toBuilder_keepsEveryOption(HttpRequest.Builder builder) {
        assertThat(builder.build().toBuilder())
                .as("HttpRequest.toBuilder() must copy the option")
                .usingRecursiveComparison()
                .isEqualTo(builder);
    }
}
