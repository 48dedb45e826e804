package dev.pinwheel.etcd.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.json.BasicJsonParser;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;

/**
 * The JSON in this test is stored in users' clusters and must stay compatible. Add cases, but don't change existing
 * ones.
 */
class EndpointFormatTest {
    private static final String KEY = "services/shop/10.0.0.7:8443";
    private static final String VALUE =
            "{\"Op\":0,\"Addr\":\"10.0.0.7:8443\",\"Metadata\":{\"secure\":\"true\",\"zone\":\"eu\"}}";
    private static final String NAMED_VALUE =
            "{\"Op\":0,\"Addr\":\"10.0.0.7:8443\",\"Metadata\":{\"secure\":\"true\",\"zone\":\"eu\"},"
                    + "\"PinwheelService\":\"services/shop\"}";
    private static final Instance SHOP =
            new Instance("shop", "10.0.0.7:8443", "10.0.0.7", 8443, Map.of("zone", "eu", "secure", "true"));

    private final EndpointFormat format = new EndpointFormat("services/", JsonParserFactory.getJsonParser());

    @Test
    void write_keepsTheStoredFormat() {
        Put put = format.write(SHOP);

        assertThat(put.keyBytes().utf8()).isEqualTo(KEY);
        // Some versions of Spring Boot escape slashes.
        assertThat(put.valueBytes().utf8().replace("\\/", "/")).isEqualTo(NAMED_VALUE);
    }

    @Test
    void read_storedFormat_alsoWithoutJackson() {
        for (String value : List.of(VALUE, NAMED_VALUE, NAMED_VALUE.replace("/", "\\/"))) {
            KeyValue entry = KeyValue.of(KEY, value);

            assertThat(format.read(entry)).contains(SHOP);
            assertThat(format.read(entry).orElseThrow().getUri()).hasToString("https://10.0.0.7:8443");
            assertThat(new EndpointFormat("services/", new BasicJsonParser()).read(entry))
                    .contains(SHOP);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "services/shop/staging/a:1, services/shop/staging, false",
        "services/shop/services/shop/a:1, services/shop/services/shop, false",
        "services/shop/a:1, services/mail, false",
        "services/shop/zone/a:1, team/services/shop, true", // The ID has a slash, and the namespaces differ.
        "services/shop/a:1, shop, true", // Only the writer has a namespace.
        "services/shop/a:1, team/services/shop, true" // Only the reader has one.
    })
    void read_entryWithName_isSkippedIfItNamesAnotherService(String key, String name, boolean isUsed) {
        KeyValue entry = KeyValue.of(key, "{\"Addr\":\"a:1\",\"PinwheelService\":\"" + name + "\"}");

        assertThat(format.read(entry).isPresent()).isEqualTo(isUsed);
    }

    @Test
    void read_anyMetadataFromGo_convertsItToStrings() {
        assertThat(read("{\"Op\":0,\"Addr\":\"a:1\",\"Metadata\":null}").metadata())
                .isEmpty();
        assertThat(read("{\"addr\":\"my_host:1\",\"metadata\":\"\\u003cb\"}"))
                .isEqualTo(new Instance("go", "x/y", "my_host", 1, Map.of("metadata", "<b")));
        assertThat(read("{\"Addr\":\"a:1\",\"Metadata\":{\"weight\":2,\"no\":null,\"tags\":[\"a\",true]}}")
                        .metadata())
                .isEqualTo(Map.of("weight", "2", "tags", "[\"a\",true]"));
    }

    @Test
    void read_ipv6_givesUrlsThatTheLoadBalancerCanUse() {
        Instance instance = read("{\"Addr\":\"[fd00::7]:80\"}");

        assertThat(instance.getUri()).hasToString("http://[fd00::7]:80");
        for (String path : new String[] {"/a", "/a%20b"}) {
            assertThat(LoadBalancerUriTools.reconstructURI(instance, URI.create("http://go" + path)))
                    .hasToString("http://[fd00::7]:80" + path);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "a:1",
                "{\"Addr\":",
                "{}",
                "{\"Addr\":\"a\"}",
                "{\"Addr\":\":80\"}",
                "{\"Addr\":\"a:0\"}",
                "{\"Addr\":\"a:65536\"}",
                "{\"Addr\":\"::1:80\"}",
                "{\"Addr\":\"[x]:80\"}",
                "{\"Addr\":\"user@a:80\"}",
                "{\"Addr\":\"http://a:80\"}"
            })
    void read_unusableValue_fails(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> read(value));
    }

    @Test
    void read_unusableKeyOrBytes_fails() {
        Bytes binary = Bytes.of(new byte[] {-1});

        assertThatIllegalArgumentException().isThrownBy(() -> format.read(KeyValue.of("services/shop", VALUE)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.read(new KeyValue(Bytes.utf8(KEY), binary, 1, 1, 1, 0)));
    }

    private Instance read(String value) {
        return format.read(KeyValue.of("services/go/x/y", value)).orElseThrow();
    }
}
