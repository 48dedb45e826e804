package dev.pinwheel.etcd.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.Tls;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnprocessedAndRoutingTest {

    @Test
    void unprocessedKind_isProofOnlyFromFactoryMethods() {
        // T5.2
        assertThat(new TransportException(Kind.UNPROCESSED, true, "x", null).provesUnprocessed())
                .isFalse();
        assertThat(TransportException.afterGoAway("x", null))
                .matches(TransportException::provesUnprocessed)
                .matches(TransportException::followsGoAway);
        assertThat(TransportException.refusedWhileSending("x", null))
                .matches(TransportException::provesUnprocessed)
                .matches(failure -> !failure.followsGoAway());
        assertThat(new TransportException(Kind.CANCELLED, true, "x", null).provesUnprocessed())
                .isTrue();
        assertThat(new TransportException(Kind.CANCELLED, false, "x", null).provesUnprocessed())
                .isFalse();
    }

    /**
     * A wrapper transport that rewrites hosts may not know about routes, so changing the host must drop the old host's
     * IP address.
     */
    @ParameterizedTest
    @CsvSource({"http://other:2379/, false", "http://etcd_1:2379/, false", "https://ETCD_0:1/other, true", "/x, false"})
    void changedUri_keepsAddressOnlyForItsHost(URI changed, boolean isKept) {
        Route route = new Route(Optional.of(InetAddress.getLoopbackAddress()), 7);
        HttpRequest request = HttpRequest.builder("GET", URI.create("http://etcd_0:2379/"))
                .route(route)
                .build();
        assertThat(request.toBuilder().uri(changed).build().route())
                .isEqualTo(isKept ? route : new Route(Optional.empty(), 7));
    }

    @Test
    void copies_keepRouteAndServerName() throws Exception {
        Route route = new Route(Optional.empty(), 7);
        assertThat(HttpRequest.builder("GET", URI.create("http://h/")).route(route).build().toBuilder()
                        .build()
                        .route())
                .isEqualTo(route);
        assertThat(TransportConfig.builder().serverName("etcd").build().toBuilder()
                        .build()
                        .serverName())
                .contains("etcd");
        assertThat(Tls.of(SSLContext.getDefault())
                        .withServerName("etcd")
                        .withoutHostnameVerification()
                        .serverName())
                .contains("etcd");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " etcd", "etcd:2379", "https://etcd", "*.example.com", "a..b", "[::1]"})
    void invalidServerName_isRefusedWithTheFix(String name) throws Exception {
        Tls tls = Tls.of(SSLContext.getDefault());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tls.withServerName(name))
                .withMessageContaining("without a scheme, port or wildcard");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "::1", "fd00::a:1", "etcd_1"})
    void nameThatTlsCannotIndicate_isValidButNotSent(String name) {
        assertThat(ServerNames.indication(ServerNames.requireValid(name))).isEmpty();
    }

    @Test
    void absoluteName_isIndicatedWithoutItsLastDot() {
        assertThat(ServerNames.indication("etcd.")).containsExactly(new SNIHostName("etcd"));
    }
}
