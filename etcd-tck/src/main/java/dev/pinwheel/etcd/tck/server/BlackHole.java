package dev.pinwheel.etcd.tck.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An address on loopback that stops answering TCP connects once its queue is full. */
public final class BlackHole implements AutoCloseable {
    private static final int MAX_CONNECTIONS = 200;
    private static final int UNANSWERED_MILLIS = 300;

    private final ServerSocket listening;
    private final List<Socket> queue = new ArrayList<>();

    private BlackHole(ServerSocket listening) {
        this.listening = listening;
    }

    /** Listens, and answers connects until {@link #fill} is called. */
    public static BlackHole open() throws IOException {
        return new BlackHole(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }

    /** Returns an address that answers no connect; empty if this kernel does not allow it. */
    public static Optional<BlackHole> openFilled() throws IOException {
        BlackHole hole = open();
        if (hole.fill()) {
            return Optional.of(hole);
        }
        hole.close();
        return Optional.empty();
    }

    public ServerConnection accept() throws IOException {
        Socket accepted = listening.accept();
        queue.add(accepted);
        return new ServerConnection(accepted, Pacing.EVEN, _ -> {});
    }

    /** Fills the queue, so that later connects get no answer; false if this kernel does not allow it. */
    public boolean fill() {
        for (int i = 0; i < MAX_CONNECTIONS; i++) {
            Socket filler = new Socket();
            queue.add(filler);
            try {
                filler.connect(listening.getLocalSocketAddress(), UNANSWERED_MILLIS);
            } catch (SocketTimeoutException full) {
                return true;
            } catch (IOException refused) {
                return false;
            }
        }
        return false;
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + listening.getLocalPort() + "/");
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : queue) {
            socket.close();
        }
        listening.close();
    }
}
