package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Relays peer traffic between real etcd members, so that a test can partition one member from the others. */
final class PeerNetwork implements AutoCloseable {
    private static final Pattern FROM = Pattern.compile("(?i)\r\nX-Server-From: *(\\w+)");
    private static final Pattern TO = Pattern.compile("(?i)\r\nX-Raft-To: *(\\w+)");

    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private volatile Optional<Link> isolated = Optional.empty();

    /** A proxy port in front of one member's peer URL. */
    private static final class Link {
        private final ServerSocket server;
        private final URI target;
        private volatile String memberId = "unknown";

        private Link(ServerSocket server, URI target) {
            this.server = server;
            this.target = target;
        }

        private URI uri() {
            return URI.create("http://127.0.0.1:" + server.getLocalPort());
        }
    }

    private record Connection(String from, Link to, Socket near, Socket far) {
        private void close() {
            closeQuietly(near);
            closeQuietly(far);
        }
    }

    /** Opens a proxy port for the peer URL {@code target}, and returns the URL that other members should use. */
    URI link(URI target) {
        try {
            Link link = new Link(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), target);
            links.add(link);
            start(() -> accept(link));
            return link.uri();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Partitions a member from its peers. {@code member} is the URL that {@link #link} returned. */
    void isolate(URI member) {
        isolated = links.stream().filter(link -> link.uri().equals(member)).findFirst();
        connections.stream().filter(this::isCut).forEach(Connection::close);
    }

    void heal() {
        isolated = Optional.empty();
    }

    private boolean isCut(Connection connection) {
        return isolated.filter(link -> link == connection.to() || link.memberId.equals(connection.from()))
                .isPresent();
    }

    private void accept(Link link) {
        while (!link.server.isClosed()) {
            try {
                Socket near = link.server.accept();
                start(() -> connect(link, near));
            } catch (IOException closed) {
                return;
            }
        }
    }

    /** Relays one peer connection. The headers of the first request identify the member that opened it. */
    private void connect(Link link, Socket near) {
        try {
            byte[] head = readHead(near.getInputStream());
            String text = new String(head, ISO_8859_1);
            find(TO, text).ifPresent(id -> link.memberId = id);
            Socket far = new Socket(link.target.getHost(), link.target.getPort());
            Connection connection = new Connection(find(FROM, text).orElse("nobody"), link, near, far);
            connections.add(connection);
            if (isCut(connection)) {
                connection.close();
                return;
            }
            far.getOutputStream().write(head);
            start(() -> pass(far, near, connection));
            pass(near, far, connection);
        } catch (IOException refused) {
            closeQuietly(near);
        }
    }

    private void pass(Socket from, Socket to, Connection connection) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            // Treat an error like EOF, and close both sockets below.
        }
        connection.close();
        connections.remove(connection);
    }

    private static byte[] readHead(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int ends = 0;
        while (ends < 4) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("ended inside of the head");
            }
            head.write(next);
            ends = next == (ends % 2 == 0 ? '\r' : '\n') ? ends + 1 : 0;
        }
        return head.toByteArray();
    }

    private static Optional<String> find(Pattern header, String head) {
        Matcher found = header.matcher(head);
        return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    private static void start(Runnable task) {
        Thread.ofPlatform().name("peer-network").daemon().start(task);
    }

    private static void closeQuietly(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception broken) {
            // Ignore errors, because the socket is no longer needed.
        }
    }

    @Override
    public void close() {
        links.forEach(link -> closeQuietly(link.server));
        connections.forEach(Connection::close);
    }
}
