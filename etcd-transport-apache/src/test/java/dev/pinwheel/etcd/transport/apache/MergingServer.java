package dev.pinwheel.etcd.transport.apache;

import dev.pinwheel.etcd.embedded.wire.http2.Frame;
import dev.pinwheel.etcd.tck.server.RawScript;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * An HTTP/2 server that acknowledges several SETTINGS frames only once, as Go's server does while it is busy. This one
 * is busy as long as a stream is open. It answers each request with a head, and sends no body.
 */
final class MergingServer {
    private static final int PREFACE_LENGTH = 24;
    private static final byte STATUS_200 = (byte) 0x88; // From the static table of HPACK.

    private MergingServer() {}

    /** Returns the script of a server with this limit of streams. It releases a permit for each reset. */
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
