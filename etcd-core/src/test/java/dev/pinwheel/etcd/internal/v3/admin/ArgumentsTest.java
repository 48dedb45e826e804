package dev.pinwheel.etcd.internal.v3.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://10.0.0.4:2380",
                "https://etcd_4.local:1",
                "http://[::1]:65535",
                "http://[::]:1",
                "http://[1:2:3:4:5:6:7:8]:1",
                "http://[1:2:3:4:5:6:7::]:1",
                "http://[::ffff:10.0.0.4]:1",
                "http://[0001::A]:1"
            })
    void peerUrl_withHostAndPort_isAccepted(String url) {
        assertThat(Arguments.peerUrls(url)).containsExactly(url);
    }

    @ParameterizedTest // E6: etcd accepts some of these URLs, which then crash the other members on every startup.
    @ValueSource(
            strings = {
                "", "10.0.0.4:2380", "http://10.0.0.4", "http://10.0.0.4:2380/", "http://a:0", "http://a:65536",
                "http://a:99999999999", "ftp://a:1", "http://u@a:1", "http://a b:1", "http://:1", "http://a:1?b"
            })
    void otherPeerUrl_isRefusedWithAnExample(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Arguments.peerUrls("http://a:1", url))
                .withMessageContaining('"' + url.replace("//u@", "//***@") + '"') // User info may be a secret.
                .withMessageContaining("http://10.0.0.4:2380");
    }

    @ParameterizedTest // E6: In etcd 3.7, types.NewURLs rejects all of these hosts.
    @ValueSource(
            strings = {
                "127.0.0.1",
                ":1",
                "1",
                ":::",
                "1::2::3",
                "::12345",
                "1:2:3:4:5:6:7",
                "1:2:3:4:5:6:7:8:9",
                "1:2:3:4::5:6:7:8",
                "::1.2.3",
                "::1.2.3.256",
                "::01.2.3.4",
                "::1.2.3.04",
                "1.2.3.4::"
            })
    void peerUrl_withBracketsAroundAnInvalidIpv6Address_isRefused(String host) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Arguments.peerUrls("http://[" + host + "]:2380"))
                .withMessageContaining(host)
                .withMessageContaining("IPv6");
    }

    @Test
    void memberId_isAnUnsignedHexadecimalNumber() {
        assertThat(Arguments.memberId("ffffffffffffffff")).isEqualTo(-1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Arguments.memberId("m1"))
                .withMessageContaining("members().list()");
    }

    @Test // E9
    void unusablePassword_isNotShown() {
        String secret = "é".repeat(37);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Arguments.password(secret))
                .withMessageContaining("74 bytes")
                .withMessageNotContaining("é");
        assertThatIllegalArgumentException().isThrownBy(() -> Arguments.password(""));
    }
}
