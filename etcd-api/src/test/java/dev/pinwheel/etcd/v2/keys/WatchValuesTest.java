package dev.pinwheel.etcd.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.GapReason;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.WatchGapException;
import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.WatchPosition.ApiVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchValuesTest {
    private static final URI A = URI.create("http://a:2379");

    @ParameterizedTest // W11
    @ValueSource(strings = {"v2:cdf818194e3a8c32@4711", "v2:@0", "v3:c1@999999999999999999"})
    void position_isParsedFromItsText(String text) {
        assertThat(WatchPosition.parse(text)).hasToString(text);
    }

    @ParameterizedTest // W11
    @ValueSource(strings = {"cdf818194e3a8c32@4711", "@0", "c1@999999999999999999"})
    void positionWithoutApiVersion_defaultsToV2(String text) {
        assertThat(WatchPosition.parse(text)).hasToString("v2:" + text);
    }

    @ParameterizedTest // W11
    @ValueSource(
            strings = {
                "",
                "4711",
                "C1@1",
                ":c1@1",
                "v4:c1@1",
                "v2:c1@",
                "v2:c1@-1",
                "v2:c1@1x",
                "v2:C1@1",
                "v2:c1 @1",
                "v2:c1@9999999999999999999"
            })
    void invalidPositionText_isRefusedWithAFix(String text) {
        assertThatThrownBy(() -> WatchPosition.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + text + "\"")
                .hasMessageContaining("WatchPosition.toString()");
    }

    @Test // E8
    void invalidPosition_isRefusedWithAFix() {
        assertThatThrownBy(() -> new WatchPosition(ApiVersion.V2, "C1", 0))
                .hasMessageContaining("lowercase hex digits");
        assertThatThrownBy(() -> new WatchPosition(ApiVersion.V2, "c1", -1))
                .hasMessageContaining("revision is out of range: -1");
        assertThatThrownBy(() -> WatchOptions.after(-7)).hasMessageContaining("revision is out of range: -7");
        assertThatThrownBy(() -> WatchOptions.from(new WatchPosition(ApiVersion.V3, "c1", 1)))
                .hasMessageContaining("cannot start from a v3 position: v3:c1@1");
    }

    @Test
    void withMethods_keepOtherOptions() {
        WatchPosition position = new WatchPosition(ApiVersion.V2, "c1", 7);

        assertThat(WatchOptions.recursive().withFrom(position).withOnGap(OnGap.RESYNC))
                .isEqualTo(new WatchOptions(true, Optional.of(position), OnGap.RESYNC))
                .isEqualTo(WatchOptions.from(position).withOnGap(OnGap.RESYNC).withRecursive());
        assertThat(WatchOptions.none()).isEqualTo(new WatchOptions(false, Optional.empty(), OnGap.FAIL));
        assertThat(WatchOptions.after(7).start()).contains(new WatchPosition(ApiVersion.V2, "", 7));
    }

    @Test // W6
    void gapException_isSerializable() throws Exception {
        WatchPosition position = new WatchPosition(ApiVersion.V2, "c1", 2_001);
        WatchGapException gap = new WatchGapException("text", 6, GapReason.HISTORY_CLEARED, position);

        assertThat(gap).isInstanceOf(EtcdException.class).hasMessage("text");
        assertThat(gap.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(copyOf(gap).position()).isEqualTo(position);
        assertThat(copyOf(gap).from()).isEqualTo(6);
        assertThat(copyOf(gap).reason()).isEqualTo(GapReason.HISTORY_CLEARED);
    }

    @Test // W6
    void gap_copiesItsDifferences() {
        Node node = new Node("/foo", "v", false, List.of(), 3, 3, Optional.empty(), Optional.empty());
        List<WatchEvent.Difference> differences = new ArrayList<>();
        differences.add(new WatchEvent.Difference("/foo", Optional.empty(), Optional.of(node)));
        WatchEvent.Gap gap = new WatchEvent.Gap(
                6,
                GapReason.HISTORY_CLEARED,
                Optional.of(node),
                Optional.of(differences),
                new WatchPosition(ApiVersion.V2, "c1", 9),
                A);

        differences.clear();

        assertThat(gap.differences().orElseThrow()).hasSize(1);
        assertThat(gap.index()).isEqualTo(9);
        assertThat(gap)
                .hasToString("Gap[6 to 9: HISTORY_CLEARED, Node[/foo: \"v\", created 3, modified 3], 1 differences,"
                        + " from http://a:2379]");
        assertThatThrownBy(() -> new WatchEvent.Difference("/foo", Optional.empty(), Optional.empty()))
                .hasMessageContaining("must not both be empty");
    }

    private static WatchGapException copyOf(WatchGapException exception) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(exception);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return (WatchGapException) in.readObject();
        }
    }
}
