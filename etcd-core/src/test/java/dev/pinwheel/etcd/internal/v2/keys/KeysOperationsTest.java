package dev.pinwheel.etcd.internal.v2.keys;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.internal.failover.CallKind;
import dev.pinwheel.etcd.internal.protocol.Request;
import dev.pinwheel.etcd.internal.v2.nodes.KeySpace;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.json.JsonFactory;

class KeysOperationsTest {
    private static final KeysOperations OPERATIONS = KeysOperations.of(new JsonFactory(), CallKind.WRITE);

    @ParameterizedTest
    @CsvSource({
        "/foo, /v2/keys/foo",
        "foo, /v2/keys/foo",
        "//foo///bar, /v2/keys/foo/bar",
        "/foo/, /v2/keys/foo/",
        "/, /v2/keys/",
        "/a b, /v2/keys/a%20b",
        "/a+b, /v2/keys/a%2Bb",
        "/100%, /v2/keys/100%25",
        "/a?b#c, /v2/keys/a%3Fb%23c",
        "/a;b&c=d, /v2/keys/a%3Bb%26c%3Dd",
        "/%2e%2e, /v2/keys/%252e%252e",
        "/.../..x/.x, /v2/keys/.../..x/.x",
        "/é漢😀, /v2/keys/%C3%A9%E6%BC%A2%F0%9F%98%80",
        "/_hidden/~x, /v2/keys/_hidden/~x",
    })
    // E6
    void key_isEncodedWithoutLoss(String key, String path) {
        assertThat(KeySpace.ALL.pathOf(key)).isEqualTo(path);
    }

    @Test // E6
    void controlCharacters_areEncoded() {
        assertThat(KeySpace.ALL.pathOf("/a\0b\tc\nd")).isEqualTo("/v2/keys/a%00b%09c%0Ad");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\t\n"}) // E6
    void blankKey_isRefused_withTheFix(String key) {
        assertThatThrownBy(() -> KeySpace.ALL.pathOf(key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("key must not be blank: \"" + key.replace("\t\n", "..") + "\"")
                .hasMessageContaining("\"/foo\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/..", "..", "/a/../b", "/a/./b", ".", "/a/.", "/a//../"}) // E6
    void keyWithDotSegments_isRefused_withTheFix(String key) {
        assertThatThrownBy(() -> KeySpace.ALL.pathOf(key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + key + "\"")
                .hasMessageContaining("must not contain the segment \"" + (key.contains("..") ? ".." : ".") + "\"");
    }

    @ParameterizedTest // E6.1
    @CsvSource({
        "/, /0/members/42/attributes",
        "/, a/0//members/0123456789abcDEF/attributes-old/b",
        "/groups/0, /members/42/attributes",
        "/0/members/42/attributes, /"
    })
    void set_ofMemberLikeKey_needsACondition(String namespace, String key) {
        KeysOperations operations = OPERATIONS.below(namespace);

        for (SetOptions options : List.of(SetOptions.none(), SetOptions.dir())) {
            assertThatThrownBy(() -> operations.set(key, "", options))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("would crash etcd");
        }
        for (SetOptions options :
                List.of(SetOptions.prevExist(PrevExist.NO), SetOptions.prevIndex(1), SetOptions.prevValue("a"))) {
            assertThat(operations.set(key, "", options).request().method()).isEqualTo("PUT");
        }
    }

    @ParameterizedTest // E6.1
    @ValueSource(
            strings = {
                "/0/members/alice/attributes",
                "/10/members/42/attributes",
                "/0/members/42/name",
                "/0/members/0123456789abcdef0/attributes"
            })
    void set_ofKeyThatEtcdDoesNotMistake_isAllowed(String key) {
        assertThat(OPERATIONS.set(key, "", SetOptions.none()).request().path()).endsWith(key);
    }

    @Test // E6
    void unpairedSurrogate_isRefused() {
        assertThatThrownBy(() -> KeySpace.ALL.pathOf("/a\ud800b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("key has an unpaired surrogate");
        assertThatThrownBy(() -> set("/a", "\udc00", SetOptions.none()))
                .hasMessageContaining("value has an unpaired surrogate");
        assertThatThrownBy(() -> delete("/a", DeleteOptions.prevValue("\ud83d")))
                .hasMessageContaining("prevValue has an unpaired surrogate");
    }

    @Test
    void get_sendsOnlyTheGivenOptions() {
        assertThat(get("/foo", GetOptions.none()))
                .returns("", Request::query)
                .returns(CallKind.LOCAL_READ, Request::kind);
        assertThat(get("/foo", GetOptions.recursive().withSorted().withQuorum()))
                .returns("GET", Request::method)
                .returns("recursive=true&sorted=true&quorum=true", Request::query)
                .returns(CallKind.READ, Request::kind);
    }

    @Test
    void set_sendsAForm() {
        Request plain = set("/foo", "a b&c=ü", SetOptions.none());

        assertThat(plain.method()).isEqualTo("PUT");
        assertThat(plain.query()).isEmpty();
        assertThat(form(plain)).isEqualTo("value=a%20b%26c%3D%C3%BC");
        assertThat(form(set("/foo", "", SetOptions.none()))).isEqualTo("value=");
    }

    @Test
    void set_sendsEveryOption() {
        SetOptions swap = SetOptions.prevValue("old")
                .withPrevIndex(7)
                .withPrevExist(PrevExist.YES)
                .withTtl(Duration.ofSeconds(30))
                .withNoValueOnSuccess();

        assertThat(form(set("/foo", "new", swap)))
                .isEqualTo("value=new&prevValue=old&prevIndex=7&prevExist=true&ttl=30&noValueOnSuccess=true");
        assertThat(form(set("/foo", "", SetOptions.dir()))).isEqualTo("dir=true");
        assertThat(form(set("/foo", "", SetOptions.refresh(Duration.ofSeconds(5)))))
                .isEqualTo("prevExist=true&ttl=5&refresh=true");
        assertThat(form(set("/foo", "x", SetOptions.prevExist(PrevExist.NO)))).isEqualTo("value=x&prevExist=false");
    }

    @ParameterizedTest
    @CsvSource({"PT1S, 1", "PT0.001S, 1", "PT1.000000001S, 2", "PT59.999S, 60", "PT1H, 3600"}) // E6
    void ttl_isRoundedUpToSeconds(Duration ttl, String seconds) {
        assertThat(form(createInOrder("/q", "v", CreateInOrderOptions.ttl(ttl))))
                .isEqualTo("value=v&ttl=" + seconds);
    }

    @Test // F6
    void onlyUnconditionalSets_areRetrySafe() {
        assertThat(retrySafe("/a", "v", SetOptions.ttl(Duration.ofSeconds(1))).kind())
                .isEqualTo(CallKind.RETRY_SAFE_WRITE);
        for (SetOptions condition : new SetOptions[] {
            SetOptions.prevValue("x"), SetOptions.prevIndex(1),
            SetOptions.prevExist(PrevExist.NO), SetOptions.prevExist(PrevExist.YES)
        }) {
            assertThat(retrySafe("/a", "v", condition).kind()).isEqualTo(CallKind.WRITE);
        }
        assertThat(delete("/a", DeleteOptions.none()).kind()).isEqualTo(CallKind.WRITE);
        assertThat(createInOrder("/a", "v", CreateInOrderOptions.none()).kind()).isEqualTo(CallKind.WRITE);
    }

    @Test
    void delete_sendsOptionsInTheQuery() {
        Request compared = delete("/foo", DeleteOptions.prevValue("a b").withPrevIndex(9));

        assertThat(compared.query()).isEqualTo("prevValue=a%20b&prevIndex=9");
        assertThat(compared.body()).isNull();
        assertThat(delete("/foo", DeleteOptions.recursive()).query()).isEqualTo("recursive=true");
        assertThat(delete("/foo", DeleteOptions.dir()).query()).isEqualTo("dir=true");
    }

    @Test // E8
    void valueForADirectoryOrRefresh_isRefused() {
        assertThatThrownBy(() -> set("/d", "v", SetOptions.dir()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be empty for a directory");
        assertThatThrownBy(() -> set("/d", "v", SetOptions.refresh(Duration.ofSeconds(1))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must be empty for a refresh");
    }

    private static String form(Request request) {
        return new String(Objects.requireNonNull(request.body()).bytes(), US_ASCII);
    }

    private static Request get(String key, GetOptions options) {
        return OPERATIONS.get(key, options).request();
    }

    private static Request set(String key, String value, SetOptions options) {
        return OPERATIONS.set(key, value, options).request();
    }

    private static Request retrySafe(String key, String value, SetOptions options) {
        return KeysOperations.of(new JsonFactory(), CallKind.RETRY_SAFE_WRITE)
                .set(key, value, options)
                .request();
    }

    private static Request delete(String key, DeleteOptions options) {
        return OPERATIONS.delete(key, options).request();
    }

    private static Request createInOrder(String dir, String value, CreateInOrderOptions options) {
        return OPERATIONS.createInOrder(dir, value, options).request();
    }
}
