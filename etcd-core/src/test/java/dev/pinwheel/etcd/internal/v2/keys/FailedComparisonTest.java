package dev.pinwheel.etcd.internal.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pinwheel.etcd.internal.client.ScriptedClients;
import dev.pinwheel.etcd.internal.client.ScriptedTransport;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.DeleteOptions;
import dev.pinwheel.etcd.v2.keys.KeysException;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the message of a failed comparison shows its indexes, but no value (E4). */
class FailedComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # prevValue | prevIndex | etcd's detail         | in the message
        old         | 0         | [old != new]          | ''
        1234        | 0         | [1234 != 5678]        | ''
        ''          | 7         | [7 != 8]              | ': [7 != 8]'
        old         | 7         | [7 != 8]              | ': [7 != 8]'
        old         | 7         | [old != new] [7 != 8] | ': [7 != 8]'
        1234        | 7         | [1234 != 5678]        | ''
        7           | 7         | [7 != 5678]           | ''
        7           | 7         | [7 != 5678] [7 != 8]  | ': [7 != 8]'
        """)
    void setAndDelete_keepTheValuesInTheDetail(String prevValue, long prevIndex, String detail, String shown) {
        String body = "{\"errorCode\":101,\"message\":\"Compare failed\",\"cause\":\"" + detail + "\",\"index\":9}";
        ScriptedTransport transport = new ScriptedTransport().onAny(_ -> ScriptedTransport.etcd(412, body));
        try (EtcdV2Client client = ScriptedClients.clientOf(transport, "a").build()) {
            KeysException ofSet = catchThrowableOfType(
                    KeysException.class, () -> client.keys().set("/k", "v", setIf(prevValue, prevIndex)));
            KeysException ofDelete = catchThrowableOfType(
                    KeysException.class, () -> client.keys().delete("/k", deleteIf(prevValue, prevIndex)));

            for (KeysException refused : List.of(ofSet, ofDelete)) {
                assertThat(refused)
                        .hasMessageEndingWith("/v2/keys/k was rejected: Compare failed" + shown
                                + " (code 101, index 9, from http://a:2379)");
                assertThat(refused.detail()).isEqualTo(detail);
            }
        }
    }

    private static SetOptions setIf(String prevValue, long prevIndex) {
        if (prevIndex == 0) {
            return SetOptions.prevValue(prevValue);
        }
        SetOptions options = SetOptions.prevIndex(prevIndex);
        return prevValue.isEmpty() ? options : options.withPrevValue(prevValue);
    }

    private static DeleteOptions deleteIf(String prevValue, long prevIndex) {
        if (prevIndex == 0) {
            return DeleteOptions.prevValue(prevValue);
        }
        DeleteOptions options = DeleteOptions.prevIndex(prevIndex);
        return prevValue.isEmpty() ? options : options.withPrevValue(prevValue);
    }
}
