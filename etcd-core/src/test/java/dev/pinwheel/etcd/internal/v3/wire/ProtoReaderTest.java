package dev.pinwheel.etcd.internal.v3.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decoding of malformed responses, and the encoding of a few simple requests. */
class ProtoReaderTest {
    private static final KvResponses RESPONSES = new KvResponses(Namespace.NONE);

    @ParameterizedTest
    @CsvSource({
        "00, invalid field tag: 0",
        "808080808001, invalid field tag",
        "0801, field 1 has wire type 0 instead of 2",
        "1a0161, field 3 has wire type 2 instead of 0",
        "0aff, is truncated in field 1",
        "0affffffffffffffffff01, is truncated in field 1",
        "0affffffff0f, is truncated in field 1",
        "20ffffffffffffffffffff01, longer than 64 bits",
        "2b, field 5 has unknown wire type 3",
        "0a0b18ffffffffffffffffff01, negative revision: -1",
        "'', no header",
        "0a001200, entry without a key",
        "0a0012020801, entry without a key"
    })
    void get_malformedResponse_saysWhatIsWrong(String hex, String reason) {
        byte[] message = HexFormat.of().parseHex(hex);
        assertThatThrownBy(() -> RESPONSES.get(Get.key("a"), message))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void commit_resultOfAnotherKind_isRefused() {
        byte[] putResult = HexFormat.of().parseHex("0a0010011a021200");
        Txn write = Txn.when().then(Put.of("a", "1"));
        Txn read = Txn.when().then(Get.key("a"));

        assertThat(decoded(write, putResult)).isEqualTo("1 results");
        assertThat(decoded(read, putResult)).contains("no result for the operation: get \"a\"");
        assertThat(decoded(read.then(Get.key("b")), putResult)).contains("1 results for 2 operations");
    }

    private static String decoded(Txn txn, byte[] message) {
        try {
            return RESPONSES.commit(txn, message).results().size() + " results";
        } catch (MalformedMessageException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void requestsWithoutKeys_areReadByProtobuf() throws Exception {
        var login = Reference.request("AuthenticateRequest", AuthMessages.authenticate(new Credentials("ann", "é")));
        assertThat(login.getAllFields().values()).containsExactly("ann", "é");

        var list = Reference.request("MemberListRequest", ClusterMessages.memberList(true));
        assertThat(list.getAllFields().values()).containsExactly(true);

        assertThat(MaintenanceMessages.empty()).containsExactly(0, 0, 0, 0, 0);
    }
}
