package dev.pinwheel.etcd.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpUrisTest {

    @Test
    void isAddress_tellsAddressesFromHostNames() {
        assertThat(List.of("127.0.0.1", "255.255.255.255", "::1", "fe80::1%eth0", "0.0.0.0"))
                .allMatch(HttpUris::isAddress);
        assertThat(List.of("localhost", "a.b", "1.2.3", "256.1.1.1", "1.2.3.4.", "1.2.3.4.5", "10.example"))
                .noneMatch(HttpUris::isAddress);
    }

    @Test
    void requireHttp_withoutSchemeOrHost_refuses() {
        assertThatCode(() -> HttpUris.requireHttp(URI.create("HTTPS://etcd-1:2379/a")))
                .doesNotThrowAnyException();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpUris.requireHttp(URI.create("ftp://etcd-1/")))
                .withMessageContaining("ftp");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpUris.requireHttp(URI.create("http://h,i:1/")))
                .withMessageContaining("host");
    }

    @Test
    void hostAndPort_ofNameWithUnderscore_areKnown() {
        URI underscore = URI.create("https://my_etcd:2379/a");
        assertThat(HttpUris.host(underscore)).isEqualTo("my_etcd");
        assertThat(HttpUris.port(underscore)).isEqualTo(2379);
        assertThat(HttpUris.origin(underscore)).isEqualTo("https://my_etcd:2379");
        assertThat(HttpUris.port(URI.create("http://my_etcd"))).isEqualTo(-1);
        assertThat(HttpUris.host(URI.create("http://user@my_etcd"))).isEmpty();
        assertThat(HttpUris.host(URI.create("mailto:ann"))).isEmpty();
    }
}
