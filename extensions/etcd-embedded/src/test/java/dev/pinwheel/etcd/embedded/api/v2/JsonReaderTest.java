package dev.pinwheel.etcd.embedded.api.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.pinwheel.etcd.embedded.state.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonReaderTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "x",
                "{\"a\":1} x",
                "{a:1}",
                "{\"a\" 1}",
                "{\"a\":1 \"b\"}",
                "[1 2]",
                "nul",
                "nux",
                "\"\\x\"",
                "\"\\u12g4\"",
                "\"\\u12",
                "\"\n\"",
                "01"
            })
    void malformedJson_isRefused(String text) {
        assertThatExceptionOfType(MalformedInputException.class).isThrownBy(() -> JsonReader.only(Bytes.utf8(text)));
    }

    @Test
    void fieldNames_ignoreCase_andLastOneCounts() throws MalformedInputException {
        Json json = JsonReader.only(
                Bytes.utf8(" {\"User\":\"a\", \"USER\":\"\\u0062\\n\\\"\", \"x\":[1.5e3,true,{},[ ]]} "));

        assertThat(json.field("user").text()).isEqualTo("b\n\"");
    }

    @Test
    void first_ignoresTheRest() throws MalformedInputException {
        assertThat(JsonReader.first(Bytes.utf8("\"v\" and more"))).isEqualTo(new Json.Text("v"));
    }

    @Test
    void deeplyNestedJson_isRefused() {
        assertThatExceptionOfType(MalformedInputException.class)
                .isThrownBy(() -> JsonReader.only(Bytes.utf8("[".repeat(100_000))));
    }
}
