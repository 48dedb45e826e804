package dev.pinwheel.etcd.tests.v2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.Action;
import dev.pinwheel.etcd.v2.keys.CreateInOrderOptions;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.ErrorCode;
import dev.pinwheel.etcd.v2.keys.GetOptions;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.KeysResponse;
import dev.pinwheel.etcd.v2.keys.Node;
import dev.pinwheel.etcd.v2.keys.PrevExist;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests every operation and option of the blocking and asynchronous v2 keys APIs, on both real and embedded etcd. */
@ParameterizedClass
@MethodSource("dev.pinwheel.etcd.tests.v2.Setup#ofOne")
@Timeout(120)
class KeysMatrixTest {
    private final Setup.Running running;
    private final EtcdV2Client etcd;
    private final KeysApi keys;

    KeysMatrixTest(Setup.Running running) {
        this.running = running;
        this.etcd = running.client().build();
        this.keys = running.style().keys(etcd);
    }

    @BeforeParameterizedClassInvocation
    static void startCluster(Setup.Running running) {
        running.start();
    }

    @AfterEach
    void deleteAllKeys() {
        for (Node node : keys.get("/").node().nodes()) {
            keys.delete(node.key(), node.dir() ? DeleteOptions.recursive() : DeleteOptions.none());
        }
        etcd.close();
    }

    static Stream<String> texts() {
        return Stream.of(
                "a b+%c?d=e&f#g;h",
                " ",
                "%2F%00%",
                "\"'`\\",
                "tab\tnew\nline\r\nfeed",
                "\u0001\u0007\u001b\u007f nul\0nul",
                "\u0080\u0085\u009f",
                "é e\u0301 漢字 😀\ud800\udc00 \u2028\u2029\ufeff\uffff",
                "<b>&amp;<br>~!@$()*,:|^{}[]<>",
                "...",
                "..x",
                "null",
                "true");
    }

    @ParameterizedTest
    @MethodSource("texts")
    @Tag("slow")
    void anyText_isStoredAsKeyAndValue(String text) { // E6
        String key = "/dir " + text + "/" + text;

        assertThat(keys.set(key, text).node().key()).isEqualTo(key);
        assertThat(keys.get(key).node().value()).isEqualTo(text);
        assertThat(keys.get("/dir " + text).node().nodes())
                .singleElement()
                .satisfies(
                        node -> assertThat(Map.entry(node.key(), node.value())).isEqualTo(Map.entry(key, text)));
        assertThat(keys.set(key, "next", SetOptions.prevValue(text)).action()).isEqualTo(Action.COMPARE_AND_SWAP);
        String entry = keys.createInOrder("/dir " + text, text).node().key();
        assertThat(keys.get(entry).node().value()).isEqualTo(text);
        assertThat(keys.delete(entry, DeleteOptions.prevValue(text)).action()).isEqualTo(Action.COMPARE_AND_DELETE);
        assertThat(keys.namespace("/dir " + text).get("/" + text).node().key()).isEqualTo("/" + text);
        assertThat(keys.delete(key).prevNode()).map(Node::value).contains("next");
    }

    @Test
    void emptyValue_isStored() { // E6
        assertThat(keys.set("/empty", "").node().value()).isEmpty();
        assertThat(keys.get("/empty").node().value()).isEmpty();
        assertThat(keys.create("/created", "").node().dir()).isFalse();
        assertThat(keys.createInOrder("/queue", "").node().value()).isEmpty();
        keys.set("/full", "x");
        assertThat(keys.update("/full", "").node().value()).isEmpty();
    }

    @Test
    @Tag("slow")
    void megabyte_isStored() { // E6
        String large = "é%&+ \n".repeat(150_000);

        keys.set("/large", large);

        assertThat(keys.get("/large").node().value()).isEqualTo(large);
        assertThat(keys.get("/", GetOptions.recursive()).node().nodes())
                .singleElement()
                .extracting(Node::value)
                .isEqualTo(large);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "/a/../b", "..", "/.", "a/./b", "/\ud83d", "\ude00/x"})
    void keyThatEtcdWouldChange_isRefused(String key) { // E6
        List<ThrowingCallable> calls = List.of(
                () -> keys.get(key),
                () -> keys.set(key, "x"),
                () -> keys.delete(key),
                () -> keys.createInOrder(key, "x"),
                () -> keys.refresh(key, Duration.ofSeconds(1)));

        assertThat(calls).allSatisfy(call -> assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class));
    }

    @Test
    void valueWithUnpairedSurrogate_isRefused() { // E6
        assertThatThrownBy(() -> keys.set("/a", "\ud83d"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("value has an unpaired surrogate");
    }

    @Test
    void conditions_ofSetAndDelete_areChecked() {
        long index = keys.set("/foo", "one").node().modifiedIndex();

        assertThat(code(() -> keys.create("/foo", "x"))).isEqualTo(ErrorCode.NODE_EXISTS);
        assertThat(code(() -> keys.update("/none", "x"))).isEqualTo(ErrorCode.KEY_NOT_FOUND);
        assertThat(code(() -> keys.set("/foo", "x", SetOptions.prevValue("two"))))
                .isEqualTo(ErrorCode.COMPARE_FAILED);
        assertThat(code(() -> keys.set("/foo", "x", SetOptions.prevIndex(index + 7))))
                .isEqualTo(ErrorCode.COMPARE_FAILED);
        assertThat(code(() -> keys.delete("/foo", DeleteOptions.prevIndex(index + 7))))
                .isEqualTo(ErrorCode.COMPARE_FAILED);
        assertThat(keys.set("/foo", "two", SetOptions.prevIndex(index).withPrevValue("one"))
                        .action())
                .isEqualTo(Action.COMPARE_AND_SWAP);
        assertThat(keys.set("/foo", "three", SetOptions.prevExist(PrevExist.YES))
                        .action())
                .isEqualTo(Action.UPDATE);
        assertThat(keys.delete("/foo", DeleteOptions.prevValue("three")).action())
                .isEqualTo(Action.COMPARE_AND_DELETE);
    }

    @Test
    void directory_isCreatedListedAndDeleted() {
        assertThat(keys.makeDir("/d").node().dir()).isTrue();
        assertThat(code(() -> keys.makeDir("/d"))).isEqualTo(ErrorCode.NODE_EXISTS);
        keys.set("/d/2/x", "x");
        keys.set("/d/1", "x");

        assertThat(keys.get("/d", GetOptions.sorted()).node().nodes())
                .extracting(Node::key)
                .containsExactly("/d/1", "/d/2");
        assertThat(keys.get("/d", GetOptions.recursive().withSorted().withQuorum())
                        .node()
                        .nodes()
                        .get(1)
                        .nodes())
                .extracting(Node::key)
                .containsExactly("/d/2/x");
        assertThat(code(() -> keys.set("/d", "x"))).isEqualTo(ErrorCode.NOT_A_FILE);
        assertThat(code(() -> keys.set("/d/1/y", "x"))).isEqualTo(ErrorCode.NOT_A_DIRECTORY);
        assertThat(code(() -> keys.delete("/d"))).isEqualTo(ErrorCode.NOT_A_FILE);
        assertThat(code(() -> keys.delete("/d", DeleteOptions.dir()))).isEqualTo(ErrorCode.DIRECTORY_NOT_EMPTY);
        assertThat(code(() -> keys.set("/", "x"))).isEqualTo(ErrorCode.ROOT_IS_READ_ONLY);
        assertThat(keys.delete("/d", DeleteOptions.recursive()).action()).isEqualTo(Action.DELETE);
    }

    @Test
    void timeToLive_isSetRefreshedAndRemoved() {
        assertThat(keys.set("/t", "x", SetOptions.ttl(Duration.ofMinutes(5)))
                        .node()
                        .expiration())
                .isPresent();
        assertThat(keys.refresh("/t", Duration.ofHours(1)).node().ttl().orElseThrow())
                .isBetween(Duration.ofMinutes(6), Duration.ofHours(1));
        assertThat(keys.get("/t").node().value()).isEqualTo("x");

        assertThat(keys.removeTtl("/t").node().ttl()).isEmpty();

        assertThat(keys.get("/t").node().value()).isEqualTo("x");
        assertThat(keys.createInOrder("/q", "x", CreateInOrderOptions.ttl(Duration.ofHours(1)))
                        .node()
                        .ttl())
                .isPresent();
        assertThat(keys.set("/silent", "x", SetOptions.noValueOnSuccess()).nodeIfSent())
                .isEmpty();
    }

    @Test
    @Tag("real-time") // Responses report the remaining TTL, so a delay changes the result.
    void timeToLive_isRoundedUpToSeconds() {
        keys.set("/t", "x");

        assertThat(keys.refresh("/t", Duration.ofHours(1)).node().ttl()).contains(Duration.ofHours(1));
        assertThat(keys.createInOrder("/q", "x", CreateInOrderOptions.ttl(Duration.ofMillis(1)))
                        .node()
                        .ttl())
                .contains(Duration.ofSeconds(1));
    }

    @Test
    void response_hasIndexClusterAndEndpoint() {
        KeysResponse set = keys.set("/foo", "bar");
        KeysResponse again = keys.set("/foo", "baz");
        KeysResponse read = keys.get("/foo");

        assertThat(set.prevNode()).isEmpty();
        assertThat(set.index()).isEqualTo(set.node().modifiedIndex());
        assertThat(again.prevNode()).map(Node::value).contains("bar");
        assertThat(read.action()).isEqualTo(Action.GET);
        assertThat(read.node()).isEqualTo(again.node());
        assertThat(read.clusterId()).isNotEmpty();
        assertThat(read.endpoint()).hasToString(running.endpoints()[0]);
    }

    @Test
    void createInOrder_returnsSortedKeys() {
        List<String> created = Stream.of("1", "2", "3")
                .map(value -> keys.createInOrder("/queue", value).node().key())
                .toList();

        assertThat(created).isSorted().allMatch(key -> key.matches("/queue/\\d{20}"));
    }

    @ParameterizedTest
    @CsvSource({"a//b///c,/a/b/c", "/trailing/,/trailing", "/_hidden,/_hidden"})
    void slashes_areNormalized(String key, String stored) { // E6
        assertThat(keys.set(key, "x").node().key()).isEqualTo(stored);
        assertThat(keys.get(key).node().value()).isEqualTo("x");
        keys.delete(stored); // Delete the key here, because the cleanup after each test cannot list hidden keys.
    }

    @Test
    void longestKey_fitsFirstLineOfNewConnection() { // E6
        String key = "/" + "k".repeat(4094 - "DELETE /v2/keys/ HTTP/1.1".length());
        try (EtcdV2Client fresh = running.client().build()) {
            fresh.keys().set(key, "v");

            assertThat(fresh.keys().get(key).node().key()).isEqualTo(key);
        }
    }

    private static ErrorCode code(ThrowingCallable call) {
        return catchThrowableOfType(KeysException.class, call).code();
    }
}
