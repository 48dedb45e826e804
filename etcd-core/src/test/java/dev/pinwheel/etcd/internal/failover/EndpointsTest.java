package dev.pinwheel.etcd.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests endpoint parsing. {@code WrittenInputsTest} covers many more inputs. */
class EndpointsTest {

    @Test // F1
    void releasedForms_meanTheSame() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/released/endpoints-b7d5b806.txt"));

        assertThat(lines).isNotEmpty().allSatisfy(line -> {
            String[] textAndUris = line.split(" is ", 2);
            assertThat(Endpoints.parse(List.of(textAndUris[0]), false)).hasToString("[" + textAndUris[1] + "]");
        });
    }

    @Test // E9
    void userInfo_isRefused_andNotShown() {
        for (String text : List.of(
                "http://root:pw@localhost:2379",
                "root:pw@localhost:2379",
                "http://root:pw@my_host",
                "http://root:p,w@localhost",
                "http://root:p/w@localhost",
                "http://root:1,pw/@localhost:2379",
                "http://a:2379,root:pw@b:2379")) {
            assertThatThrownBy(() -> Endpoints.parse(List.of("http://good:2379", text), false))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("***@")
                    .hasMessageContaining("credentials(user, password)")
                    .hasMessageNotContainingAny("pw", "\"p", "w@");
        }
    }

    @Test // F1
    void veryLongEndpoint_isRefused_inAShortMessage() {
        assertThatThrownBy(() -> Endpoints.parse(List.of("http://a:2379/" + "x".repeat(100_000)), false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is longer than 1000 characters")
                .message()
                .hasSizeLessThan(400);
    }

    @Test // F3
    void equalEndpoints_countOnce() {
        assertThat(Endpoints.parse(List.of("http://a:1", "http://b:1", "HTTP://A:1/", "b:1,a:1"), false))
                .containsExactly(URI.create("http://a:1"), URI.create("http://b:1"));
    }

    @Test // F1
    void urlFromServer_needsScheme() {
        assertThat(Endpoints.parse(URI.create("http://my_host:2379/"))).hasToString("http://my_host:2379");
        assertThatThrownBy(() -> Endpoints.parse(URI.create("localhost:2379")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("endpoint \"localhost:2379\" has no scheme. Did you mean \"http://localhost:2379\"?");
        assertThatThrownBy(() -> Endpoints.parse(URI.create("http://root:pw@a:2379")))
                .hasMessageNotContaining("pw");
    }

    @Test // F1
    void uri_isNeverSplitOrTrimmed() {
        List<URI> given = List.of(
                URI.create("http://a:1/zones/a,b:2"), URI.create("http://a:1/team'"), URI.create("http://a:1/b,"));

        assertThat(Endpoints.parseUris(given, false)).isEqualTo(given);
    }

    @Test // F1
    void uriWithoutScheme_getsOne() {
        assertThat(Endpoints.parseUris(List.of(URI.create("localhost:2379")), true))
                .containsExactly(URI.create("https://localhost:2379"));
    }

    @Test // F1
    void listInOneUri_isRefusedWithAFix() {
        assertThatThrownBy(() -> Endpoints.parseUris(List.of(URI.create("http://a:1,http://b:1")), false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("contains several endpoints in one URI. Pass a separate URI for each endpoint");
    }
}
