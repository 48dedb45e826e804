package dev.pinwheel.etcd.spring.internal.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Bytes;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.env.MockEnvironment;

class KeyPropertiesTest {
    @ParameterizedTest
    @CsvSource({
        "a/b, Grüße €",
        "all.yaml, a:|  b: Grüße €",
        "ALL.YML, ---|a.b: \"Grüße €\"",
        "all.properties, a.b=Grü\\|  \\ße \\u20ac"
    })
    void valuesAsPeopleSaveThem_areTheSame(String key, String lines) {
        for (String end : List.of("\n", "\r\n", "\r")) {
            String text = lines.replace("|", end);
            for (byte[] saved : List.of(
                    text.getBytes(UTF_8),
                    (text + end + " " + end).getBytes(UTF_8),
                    ("\uFEFF" + text + end).getBytes(UTF_8),
                    ("\uFEFF" + text + end).getBytes(UTF_16LE),
                    text.getBytes(UTF_16))) {
                assertThat(read(entry(key, saved))).isEqualTo(Map.of("a.b", "Grüße €"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " spaces ", "two\nlines\n", "C:\\new", "007"})
    void otherSingleValues_stayAsTheyAre(String value) {
        assertThat(read(entry("a", value), entry("folder/", ""))).isEqualTo(Map.of("a", value));
    }

    @Test
    void latin1_isReadOnlyInProperties() {
        byte[] saved = "a=C:\\\\über".getBytes(ISO_8859_1);

        assertThat(read(entry("all.properties", saved))).isEqualTo(Map.of("a", "C:\\über"));
        assertThatThrownBy(() -> read(entry("a", saved))).hasMessageContaining("\"app/a\" is not text in UTF-8");
    }

    @Test
    void laterValues_replaceOtherSpellingsAndWholeLists() {
        assertThat(read(
                        entry("maxSize", "2"),
                        entry("x.yaml", "max-size: 1\nlist: [a, b]"),
                        entry("y.yaml", "list: [c]"),
                        entry("z.yaml", "# empty\n---\n")))
                .isEqualTo(Map.of("maxSize", "2", "max-size", "2", "list[0]", "c"));
    }

    @ParameterizedTest
    @CsvSource({"on-profile: eu, 2", "on-profile: us, 1", "'on-profile: [us, eu]', 2", "on-cloud-platform: heroku, 1"})
    void conditionalDocument_countsOnlyIfActive(String condition, String expected) {
        assertThat(read(entry("all.yaml", "a: 1\n---\na: 2\nspring.config.activate." + condition)))
                .containsEntry("a", expected);
    }

    @Test
    void brokenDocument_namesLineButNoText() {
        assertThatThrownBy(() -> read(entry("all.yaml", "db:\n\tpassword: s3cret")))
                .hasMessageContaining("\"app/all.yaml\" is not valid at line 2, column 1")
                .hasMessageNotContaining("s3cret")
                .hasNoCause();
    }

    private static KeyValue entry(String key, String value) {
        return entry(key, value.getBytes(UTF_8));
    }

    private static KeyValue entry(String key, byte[] value) {
        return new KeyValue(Bytes.utf8("app/" + key), Bytes.of(value), 1, 1, 1, 0);
    }

    private static Map<String, Object> read(KeyValue... entries) {
        Map<String, Object> properties = new TreeMap<>();
        KeyProperties.addTo(
                properties,
                "app/",
                List.of(entries),
                new MockEnvironment().withProperty("spring.profiles.active", "eu"));
        properties.replaceAll((name, value) -> value.toString());
        return properties;
    }
}
