package dev.pinwheel.etcd.tck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class StreamSocketTest {
    /** Reading a large request byte by byte would be slow enough to fail the TCK's check for send delays (T6.7). */
    @Test
    void request_isReadInBlocks() throws Exception {
        Http2Gateway gateway = new Http2Gateway(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                FlowControl.UNLIMITED,
                _ -> {},
                () -> {});
        try (StreamSocket socket = new StreamSocket(gateway)) {
            byte[] request = new byte[70_000];
            request[0] = (byte) 0xff;
            socket.begin(1, request);
            socket.endByClient();
            InputStream in = socket.getInputStream();
            assertEquals(0xff, in.read());
            assertEquals(60_000, in.read(new byte[60_000]));
            assertEquals(9_999, in.read(new byte[60_000]));
            assertEquals(-1, in.read(new byte[1]));
            assertEquals(-1, in.read());
        }
    }
}
