package dev.pinwheel.etcd.benchmarks.stub;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * A single-threaded stub server that responds immediately to the driver's get, set and dir operations, for any key.
 * Start it with {@code bin/bench-stub [PORT [VALUE-SIZE [DIR-NODES]]]}.
 *
 * <p>By default, it picks a free port, values are 100 bytes, and the directory has 1,000 nodes. It prints {@code ready
 * URL} once it is listening.
 */
public final class StubServer {
    private static final int BACKLOG = 4_096;

    private final Selector selector;
    private final ServerSocketChannel listening;
    private final StubResponses responses;

    private StubServer(Selector selector, ServerSocketChannel listening, StubResponses responses) {
        this.selector = selector;
        this.listening = listening;
        this.responses = responses;
    }

    /** Opens a server on the loopback address. Pass port 0 to pick a free port. */
    static StubServer listen(int port, int valueSize, int nodes) throws IOException {
        Selector selector = Selector.open();
        ServerSocketChannel listening = ServerSocketChannel.open();
        listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), BACKLOG);
        listening.configureBlocking(false);
        listening.register(selector, SelectionKey.OP_ACCEPT);
        return new StubServer(selector, listening, new StubResponses(valueSize, nodes));
    }

    /** Runs the server until the process is killed. Exits with 2 on invalid arguments, or 1 if the port is in use. */
    public static void main(String... args) {
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        try {
            StubServer server = listen(number(args, 0, 0), number(args, 1, 100), number(args, 2, 1_000));
            new PrintStream(System.out, true, StandardCharsets.UTF_8).println("ready " + server.url());
            server.serve();
        } catch (IllegalArgumentException wrong) {
            err.println("usage: bin/bench-stub [PORT [VALUE-SIZE [DIR-NODES]]]");
            System.exit(2);
        } catch (IOException failed) {
            err.println(failed.getMessage());
            System.exit(1);
        }
    }

    private static int number(String[] args, int at, int defaultValue) {
        return args.length > at ? Integer.parseInt(args[at]) : defaultValue;
    }

    String url() throws IOException {
        return "http://127.0.0.1:" + ((InetSocketAddress) listening.getLocalAddress()).getPort();
    }

    /** Serves requests until the thread is interrupted. */
    void serve() throws IOException {
        while (!Thread.currentThread().isInterrupted()) {
            selector.select(this::ready);
        }
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }

    private void ready(SelectionKey key) {
        try {
            if (key.attachment() instanceof StubConnection connection) {
                connection.ready();
            } else {
                accept();
            }
        } catch (IOException | RuntimeException broken) {
            close(key);
        }
    }

    private void accept() throws IOException {
        for (SocketChannel channel = listening.accept(); channel != null; channel = listening.accept()) {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            SelectionKey key = channel.register(selector, SelectionKey.OP_READ);
            key.attach(new StubConnection(channel, key, responses));
        }
    }

    private void close(SelectionKey key) {
        if (key.channel() != listening) {
            try {
                key.channel().close();
            } catch (IOException gone) {
                key.cancel();
            }
        }
    }
}
