package dev.pinwheel.etcd.tck.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.HpackDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexingEncoderTest {
    private final IndexingEncoder encoder = new IndexingEncoder();

    @Test
    void repeatedField_takesOneByte() {
        List<Header> fields = List.of(new Header("grpc-status", "0"));
        encoder.encode(fields);
        assertThat(encoder.encode(fields)).containsExactly(0xbe);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 4_096, 65_536})
    void anyTableSize_blocksDecodeDespiteEvictions(int tableSize) throws IOException {
        HpackDecoder decoder = new HpackDecoder();
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            if (i == 500) {
                encoder.received(Frame.ofSetting(1, tableSize));
            }
            List<Header> fields =
                    List.of(new Header(":status", "200"), new Header("x", String.valueOf(random.nextInt(200))));
            assertThat(decoder.decode(encoder.encode(fields))).isEqualTo(fields);
        }
    }
}
