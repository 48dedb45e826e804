package dev.pinwheel.etcd.internal.v2.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.protocol.UnreadableResponseException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.json.JsonFactory;

class JsonObjectTest {
    private static final JsonFactory JSON = new JsonFactory();

    @Test
    void fields_areReadByType() throws UnreadableResponseException {
        JsonObject object = parse(
                "{\"text\":\"é\",\"number\":-7,\"large\":9223372036854775808,\"decimal\":0.5,"
                        + "\"flag\":true,\"null\":null,\"texts\":[\"a\",\"b\"],\"object\":{\"inner\":1},\"time\":\"2026-01-01T00:00:00Z\"}");

        assertThat(object.text("text")).isEqualTo("é");
        assertThat(object.number("number")).isEqualTo(-7);
        assertThat(object.decimal("number")).isEqualTo(-7);
        assertThat(object.decimal("large")).isEqualTo(0x1p63);
        assertThat(object.decimal("decimal")).isEqualTo(0.5);
        assertThat(object.flag("flag")).isTrue();
        assertThat(object.texts("texts")).containsExactly("a", "b");
        assertThat(object.texts("null")).isEmpty();
        assertThat(object.object("object").number("inner")).isOne();
        assertThat(object.time("time")).hasToString("2026-01-01T00:00:00Z");
        assertThat(object.has("null")).isTrue();
        assertThat(object.has("missing")).isFalse();
        assertThat(object.names()).startsWith("text", "number");
    }

    @Test // E7
    void fieldOfTheWrongType_isNamed() throws UnreadableResponseException {
        JsonObject object = parse("{\"x\":null,\"d\":1.5,\"big\":9223372036854775808}");

        assertThatThrownBy(() -> object.text("x")).hasMessage("JSON whose \"x\" is missing or not a string");
        assertThatThrownBy(() -> object.text("missing")).hasMessageContaining("\"missing\"");
        assertThatThrownBy(() -> object.number("d")).hasMessageContaining("not an integer");
        assertThatThrownBy(() -> object.number("big")).hasMessageContaining("not an integer");
        assertThatThrownBy(() -> object.decimal("x")).hasMessageContaining("not a number");
        assertThatThrownBy(() -> object.flag("d")).hasMessageContaining("not a boolean");
        assertThatThrownBy(() -> object.object("d")).hasMessageContaining("not an object");
        assertThatThrownBy(() -> object.texts("d")).hasMessageContaining("not a list");
        assertThatThrownBy(() -> object.texts("missing")).hasMessageContaining("not a list");
    }

    @Test
    void endlessNesting_isRefused_withoutOverflow() {
        assertThatThrownBy(() -> parse("{\"a\":" + "[".repeat(900)))
                .isInstanceOf(UnreadableResponseException.class)
                .hasMessageContaining("nested too deeply");
    }

    private static JsonObject parse(String text) throws UnreadableResponseException {
        return JsonObject.parse(JSON, text.getBytes(UTF_8));
    }
}
