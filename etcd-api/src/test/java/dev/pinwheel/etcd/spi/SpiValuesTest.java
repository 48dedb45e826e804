package dev.pinwheel.etcd.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpiValuesTest {

    @Test
    void headers_keepOrderAndDuplicates_andAreFoundInAnyCase() {
        // T3.3
        Headers headers = Headers.of("Set-A", "1", "other", "x", "set-a", "2");

        assertThat(headers.first("SET-A")).contains("1");
        assertThat(headers.all("Set-a")).containsExactly("1", "2");
        assertThat(headers.first("missing")).isEmpty();
        assertThat(headers.with("last", "y").fields())
                .extracting(Headers.Field::name)
                .containsExactly("Set-A", "other", "set-a", "last");
    }

    @Test // E9
    void headersWithSecrets_areMasked() {
        HttpRequest request = HttpRequest.builder("PUT", URI.create("http://a/x"))
                .headers(Headers.of("Authorization", "Basic cm9vdDpwdw==", "token", "x.12", "Accept", "json"))
                .body("password=pw".getBytes(java.nio.charset.StandardCharsets.UTF_8))
                .build();

        assertThat(request).hasToString("PUT http://a/x [Authorization: ***, token: ***, Accept: json] and 11 bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-api-key", "X-API-KEY", "id"})
    void secretHeader_isMasked_evenInACopy(String name) {
        Headers.Field secret = Headers.none().withSecret(name, "hush").fields().get(0);
        Headers copy = Headers.of(secret.name(), secret.value());

        assertThat(copy.first(name)).contains("hush");
        assertThat(copy.toString()).isEqualToIgnoringCase("[" + name + ": ***]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "x-1", "1-key"})
    void secretHeaderThatCannotBeMasked_isRejected(String name) {
        assertThatThrownBy(() -> Headers.none().withSecret(name, "hush")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc-message", "X-Etcd-Index", "X-REQUEST-ID", "ETag", "TE", "A", "a", "x-1"})
    void ordinaryHeader_isPrinted(String name) {
        assertThat(Headers.of(name, "v")).hasToString("[" + name + ": v]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a:b", "a\r\nb", "ä"})
    void invalidHeaderName_isRefused(String name) {
        assertThatThrownBy(() -> Headers.of(name, "v")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nInjected: b", "a\nb", "a\0b"})
    void headerValueWithLineBreak_isRefused(String value) {
        assertThatThrownBy(() -> Headers.of("name", value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("header name")
                .hasMessageNotContaining("Injected");
    }

    @Test
    void headerNameWithoutValue_isRefused() {
        assertThatThrownBy(() -> Headers.of("a", "1", "b")).hasMessageContaining("name-value pairs");
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"CONNECT_FAILED", "CONNECT_TIMEOUT", "CAPACITY", "UNPROCESSED"})
    void failureBeforeSending_isAlwaysNotSent(Kind kind) {
        // T5.3
        assertThatThrownBy(() -> new TransportException(kind, false, "x", null))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(new TransportException(kind, true, "x", null).requestNotSent())
                .isTrue();
    }

    @Test
    void transportConfig_hasSafeDefaults_andRefusesInvalidValues() {
        TransportConfig config = TransportConfig.builder().build();

        assertThat(config.connectTimeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.maxConnectionsPerEndpoint()).isEqualTo(Integer.MAX_VALUE);
        assertThat(config.http2()).isEqualTo(Http2.OFF);
        assertThat(config.tls()).isEmpty();
        Thread thread = config.threads().newThread(() -> {});
        assertThat(thread.isDaemon()).isTrue();
        assertThat(thread.getName()).startsWith("etcd-transport-");
        TransportConfig.Builder builder = TransportConfig.builder();
        assertThatThrownBy(() -> builder.maxConnectionsPerEndpoint(0).build())
                .hasMessageContaining("maxConnectionsPerEndpoint must be at least 1: 0");
        assertThatThrownBy(() -> TransportConfig.builder()
                        .connectTimeout(Duration.ofSeconds(-1))
                        .build())
                .hasMessageContaining("connectTimeout must not be negative: PT-1S");
    }

    @Test
    void flowControlWindow_outsideItsRange_isRejected() {
        for (int bytes : new int[] {-1, 0, 16, (1 << 20) - 1, (16 << 20) + 1}) {
            assertThatThrownBy(() -> TransportConfig.builder().flowControlWindow(bytes))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("flowControlWindow must be between 1 and 16 MiB")
                    .hasMessageEndingWith(": " + bytes);
        }
    }

    @Test // E9
    void tlsConfig_hidesKeysInToString() throws NoSuchAlgorithmException {
        X509TrustManager trustsNobody = new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        TlsConfig tls = new TlsConfig(SSLContext.getDefault(), trustsNobody, true);

        assertThat(tls).hasToString("TlsConfig[Default, verifyHostname=true]");
    }

    @Test
    void unsupportedOption_isNamed() {
        // T1.2
        UnsupportedOptionException refused = new UnsupportedOptionException("http2", "this stack has HTTP/1.1 only");

        assertThat(refused.option()).isEqualTo("http2");
        assertThat(refused).hasMessage("option http2 is not supported: this stack has HTTP/1.1 only");
    }
}
