package dev.pinwheel.etcd.tests.v3.writes;

import dev.pinwheel.etcd.testing.RealEtcd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy between clients and the members of a real cluster. It can stall traffic or reset connections. */
final class ClientNetwork implements AutoCloseable {
    private final Map<ServerSocket, URI> members = new ConcurrentHashMap<>();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /** The member whose traffic is currently stalled. Guarded by {@code this}. */
    private URI cut = URI.create("");

    ClientNetwork(RealEtcd etcd) {
        try {
            for (RealEtcd.Member member : etcd.members()) {
                ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                members.put(server, member.endpoint());
                start(() -> accept(server, member.endpoint()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the proxy endpoints that clients should connect to. */
    String[] endpoints() {
        return members.keySet().stream().map(ClientNetwork::endpoint).toArray(String[]::new);
    }

    /** Returns the URL of the member behind a proxy endpoint. */
    URI member(URI endpoint) {
        return members.entrySet().stream()
                .filter(entry -> endpoint(entry.getKey()).equals(endpoint.toString()))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    private static String endpoint(ServerSocket server) {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /**
     * Stalls all traffic to and from a member until {@link #heal}, as if packets were dropped and later retransmitted.
     */
    synchronized void cut(URI member) {
        cut = member;
    }

    synchronized void heal() {
        cut = URI.create("");
        notifyAll();
    }

    private synchronized void awaitPassage(URI member) throws InterruptedException {
        while (cut.equals(member)) {
            wait();
        }
    }

    /** Resets all connections. */
    void reset() {
        open.forEach(ClientNetwork::reset);
    }

    private static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException ended) {
            // The socket is already closed.
        }
    }

    private void accept(ServerSocket server, URI member) {
        while (!server.isClosed()) {
            try {
                Socket near = server.accept();
                start(() -> connect(near, member));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket near, URI member) {
        try {
            Socket far = new Socket(member.getHost(), member.getPort());
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            open.add(near);
            start(() -> pass(far, near, member));
            pass(near, far, member);
        } catch (IOException refused) {
            reset(near);
        }
    }

    private void pass(Socket from, Socket to, URI member) {
        byte[] buffer = new byte[64 * 1024];
        try {
            for (int count = from.getInputStream().read(buffer);
                    count >= 0;
                    count = from.getInputStream().read(buffer)) {
                awaitPassage(member);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException | InterruptedException ended) {
            // Treat an error like EOF, and reset both sockets below.
        }
        reset(from);
        reset(to);
        open.remove(from);
        open.remove(to);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "client-network");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        heal();
        for (ServerSocket server : members.keySet()) {
            try {
                server.close();
            } catch (IOException ended) {
                // Ignore errors, because the socket is no longer needed.
            }
        }
        reset();
    }
}
