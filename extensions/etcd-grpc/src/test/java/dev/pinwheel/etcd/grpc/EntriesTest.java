package dev.pinwheel.etcd.grpc;

import static dev.pinwheel.etcd.grpc.EtcdNameResolverProvider.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Put;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The JSON in this test is stored in users' clusters and must stay compatible. Add cases, but don't change existing
 * ones.
 */
class EntriesTest {
    @Test
    void entry_usesGosFormat() {
        Put put = entry("services/shop", "10.0.0.7:9090");

        assertThat(put.keyBytes().utf8()).isEqualTo("services/shop/10.0.0.7:9090");
        assertThat(put.valueBytes().utf8())
                .isEqualTo(
                        "{\"Op\":0,\"Addr\":\"10.0.0.7:9090\",\"Metadata\":null,\"PinwheelService\":\"services/shop\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "shop, shop/a:7, shop, false",
        "shop, shop/staging/a:7, shop/staging, true",
        "shop, shop/shop/a:7, shop/shop, true",
        "shop, shop/a:7, mail, true",
        "team/shop, team/shop/a:7, shop, false", // Only the writer has a namespace.
        "shop, shop/a:7, team/shop, false", // Only the reader has one.
        "a\"\\b, a\"\\b/c/a:7, a\"\\b/c, true"
    })
    void namesAnother_comparesTheNames(String reader, String key, String writer, boolean expected) {
        KeyValue stored = KeyValue.of(key, entry(writer, "a:7").valueBytes().utf8());

        assertThat(Entries.namesAnother(stored, reader)).isEqualTo(expected);
    }

    @Test
    void namesAnother_nestedEntryWithoutName_isFalse() {
        assertThat(Entries.namesAnother(KeyValue.of("shop/eu/a", "{\"Addr\":\"a:7\"}"), "shop"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", ":7", "http://a:7", "a:0", "a:70000", "a\":7"})
    void entry_withInvalidAddress_isRejected(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> entry("shop", address))
                .withMessageContaining(address);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'Op':0,'Addr':'a:7','Metadata':null}",
                "{'addr':'[::1]:7','Metadata':{'Addr':'b:8'}}",
                "{'Addr':'a:80','Metadata':{'gRPC_port':'7'}}",
                "{'Metadata':{'gRPC_port':7},'Addr':'a:80'}",
                "{'Addr':'a:7','Metadata':{'gRPC_port':null}}"
            })
    void read_findsThePort(String value) {
        assertThat(read(value).map(InetSocketAddress::getPort)).contains(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:7", "[]", "{'Addr':'a:7'", "{'Addr':7}", "{'Addr':'unix:///a'}", "\0\0\0{\0"})
    void read_malformedValue_isEmpty(String value) {
        assertThat(read(value)).isEmpty();
    }

    private static Optional<InetSocketAddress> read(String value) {
        return Entries.read(KeyValue.of("shop/a", value.replace('\'', '"')));
    }
}
