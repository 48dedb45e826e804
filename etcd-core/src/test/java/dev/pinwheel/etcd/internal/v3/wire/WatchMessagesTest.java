package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.watch.WatchOptions;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks our watch messages against protobuf-java. */
class WatchMessagesTest {
    private static final Namespace TEAM = Namespace.of("team/");

    @Test
    void requests_areReadByProtobuf() throws InvalidProtocolBufferException {
        byte[] create = WatchRequests.create(
                3,
                TEAM,
                KeyRange.prefix("a"),
                WatchOptions.fromNow().withoutPuts().withPrevious(),
                7,
                false);
        assertThat(text(create))
                .isEqualTo("create_request { key: \"team/a\" range_end: \"team/b\" start_revision: 7"
                        + " progress_notify: true filters: NOPUT prev_kv: true watch_id: 3 }");
        assertThat(text(WatchRequests.create(
                        4,
                        Namespace.NONE,
                        KeyRange.key("a"),
                        WatchOptions.fromNow().withoutDeletes(),
                        1,
                        true)))
                .contains("key: \"a\" start_revision: 1", "filters: NODELETE", "fragment: true");
        assertThat(text(WatchRequests.cancel(3))).isEqualTo("cancel_request { watch_id: 3 }");
        assertThat(text(WatchRequests.progress())).isEqualTo("progress_request { }");
    }

    private static String text(byte[] request) throws InvalidProtocolBufferException {
        return Reference.request("WatchRequest", request).toString().trim().replaceAll("\\s+", " ");
    }

    @Test
    void response_isReadAsProtobufWritesIt() throws MalformedMessageException {
        DynamicMessage.Builder deletion = builder("Event", 11);
        set(
                deletion,
                "type",
                deletion.getDescriptorForType()
                        .findFieldByName("type")
                        .getEnumType()
                        .findValueByNumber(1));
        set(deletion, "kv", entry(deletion, 9, ""));
        set(deletion, "prev_kv", entry(deletion, 8, "old"));
        DynamicMessage.Builder response = DynamicMessage.newBuilder(Reference.type("WatchResponse"));
        set(response, "watch_id", 3L);
        set(response, "fragment", true);
        Descriptor header =
                response.getDescriptorForType().findFieldByName("header").getMessageType();
        set(
                response,
                "header",
                set(DynamicMessage.newBuilder(header), "revision", 12L).build());
        response.addRepeatedField(response.getDescriptorForType().findFieldByName("events"), deletion.build());

        WatchResponse read = WatchResponse.read(response.build().toByteArray());

        assertThat(read.id()).isEqualTo(3);
        assertThat(read.isFragment()).isTrue();
        assertThat(read.header().revision()).isEqualTo(12);
        WatchedChange change = read.changes().read(TEAM, KeyRange.all()).get(0);
        assertThat(change.isDelete()).isTrue();
        assertThat(change.revision()).isEqualTo(9);
        assertThat(change.entry().key()).isEqualTo("a");
        assertThat(change.previous().map(KeyValue::value)).contains("old");
    }

    private static DynamicMessage.Builder builder(String type, int field) {
        Descriptor events =
                Reference.type("WatchResponse").findFieldByNumber(field).getMessageType();
        assertThat(events.getName()).isEqualTo(type);
        return DynamicMessage.newBuilder(events);
    }

    private static DynamicMessage entry(DynamicMessage.Builder event, long revision, String value) {
        DynamicMessage.Builder entry = DynamicMessage.newBuilder(
                event.getDescriptorForType().findFieldByName("kv").getMessageType());
        set(entry, "key", ByteString.copyFromUtf8("team/a"));
        set(entry, "mod_revision", revision);
        return set(entry, "value", ByteString.copyFromUtf8(value)).build();
    }

    private static DynamicMessage.Builder set(DynamicMessage.Builder message, String field, Object value) {
        return message.setField(message.getDescriptorForType().findFieldByName(field), value);
    }

    @ParameterizedTest
    @CsvSource({
        "'', no header",
        "0a005a00, an event with a missing key",
        "0a005a0512030a0162, outside namespace",
        "0a005a0c120a0a067465616d2f61, is truncated in",
        "0a005a0a12080a067465616d2f61, an event with a missing key or revision",
        "0a005a0c120a0a067465616d2f611801, outside the watched range",
    })
    void malformedResponse_saysWhatIsWrong(String hex, String reason) {
        byte[] message = HexFormat.of().parseHex(hex);
        assertThatThrownBy(() -> WatchResponse.read(message).changes().read(TEAM, KeyRange.key("b")))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(reason);
    }
}
