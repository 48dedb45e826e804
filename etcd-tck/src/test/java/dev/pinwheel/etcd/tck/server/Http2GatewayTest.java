package dev.pinwheel.etcd.tck.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.pinwheel.etcd.embedded.request.Header;
import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.embedded.wire.http2.Preface;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.OutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class Http2GatewayTest {
    private static final int INITIAL_WINDOW = 65_535;
    private static final int RESPONSE_BYTES = 100;

    private final Http2Gateway gateway = new Http2Gateway(
            new ByteArrayInputStream(requestAndLargestWindowUpdate()),
            OutputStream.nullOutputStream(),
            FlowControl.UNLIMITED,
            _ -> respond(),
            () -> {});

    @Test
    void windowUpdate_thatCrossesTheEndOfItsStream_isAccepted() {
        assertThatThrownBy(gateway::run).isInstanceOf(EOFException.class);
    }

    private void respond() {
        assertDoesNotThrow(() -> {
            gateway.data(1, new byte[RESPONSE_BYTES], true);
            gateway.end(1, Http2Peer.NO_ERROR);
        });
    }

    private static byte[] requestAndLargestWindowUpdate() {
        byte[] headers = new IndexingEncoder().encode(List.of(new Header(":method", "GET"), new Header(":path", "/")));
        int increment = Integer.MAX_VALUE - INITIAL_WINDOW + RESPONSE_BYTES;
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        input.writeBytes(Preface.bytes());
        input.writeBytes(new Frame(Frame.HEADERS, Frame.END_HEADERS | Frame.END_STREAM, 1, headers).encoded());
        input.writeBytes(Frame.ofNumbers(Frame.WINDOW_UPDATE, 1, increment).encoded());
        return input.toByteArray();
    }
}
