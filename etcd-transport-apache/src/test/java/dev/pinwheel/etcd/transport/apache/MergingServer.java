package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * An HTTP/2 server that sends a single ACK for several SETTINGS frames, as Go's server does under load. It delays the
 * ACK until no stream is open. It responds to each request with headers only.
 */
final class MergingServer {
    private static final int PREFACE_LENGTH = 24;
    private static final byte STATUS_200 = (byte) 0x88; // ":status: 200" in HPACK's static table.

    private MergingServer() {}

    /** Returns a server script with the given stream limit. Each RST_STREAM releases a permit on {@code resets}. */
    static Script allowing(int streams, Semaphore resets) {
        return (RawScript) connection -> {
            connection.read(PREFACE_LENGTH);
            connection.write(
                    Frame.ofSetting(Frame.MAX_CONCURRENT_STREAMS, streams).encoded());
            int open = 0;
            boolean owesAck = false;
            while (true) {
                Frame frame = read(connection);
                if (frame.type() == Frame.HEADERS) {
                    open++;
                    connection.write(head(frame.stream()).encoded());
                } else if (frame.type() == Frame.RST_STREAM) {
                    open--;
                    resets.release();
                } else if (frame.type() == Frame.SETTINGS && !frame.hasFlag(Frame.ACK)) {
                    owesAck = true;
                }
                if (owesAck && open == 0) {
                    owesAck = false;
                    connection.write(new Frame(Frame.SETTINGS, Frame.ACK, Frame.CONNECTION, new byte[0]).encoded());
                }
            }
        };
    }

    private static Frame head(int stream) {
        return new Frame(Frame.HEADERS, Frame.END_HEADERS, stream, new byte[] {STATUS_200});
    }

    private static Frame read(ServerConnection connection) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(connection.read(Frame.HEADER_LENGTH));
        int lengthAndType = header.getInt();
        int flags = header.get();
        int stream = header.getInt();
        return new Frame(lengthAndType & 0xff, flags, stream, connection.read(lengthAndType >>> Byte.SIZE));
    }
}
