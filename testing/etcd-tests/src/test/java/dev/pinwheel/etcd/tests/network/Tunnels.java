package dev.pinwheel.etcd.tests.network;

import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.Script;
import dev.pinwheel.etcd.tck.server.Scripts;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/** Fake HTTP and SOCKS proxies that tunnel to a fixed server, ignoring the address that the client requests. */
final class Tunnels {
    private static final byte SOCKS_5 = 5;
    private static final byte SUCCEEDED = 0;
    private static final byte NOT_ALLOWED = 2;
    private static final byte IPV4 = 1;
    private static final int IPV4_LENGTH = 4;

    private Tunnels() {}

    static Script httpTo(RawServer server) {
        return client -> {
            client.readRequest();
            client.write("HTTP/1.1 200 Connection established\r\n\r\n");
            relay(client, server);
        };
    }

    static Script socksTo(RawServer server) {
        return client -> {
            replyToSocks(client, SUCCEEDED);
            relay(client, server);
        };
    }

    static Script httpRejecting(int status) {
        return client -> {
            client.readRequest();
            client.write(Scripts.responseHead(
                    status + " Rejected",
                    "Proxy-Authenticate: Basic realm=\"proxy\"",
                    "Content-Length: 0",
                    "Connection: close"));
        };
    }

    static Script socksRejecting() {
        return client -> replyToSocks(client, NOT_ALLOWED);
    }

    private static void replyToSocks(ServerConnection client, byte reply) throws IOException {
        int methods = client.read(2)[1];
        client.read(methods);
        client.write(new byte[] {SOCKS_5, 0}); // Select the "no authentication" method.
        int addressType = client.read(4)[3];
        int addressLength = addressType == IPV4 ? IPV4_LENGTH : client.readByte();
        client.read(addressLength + Short.BYTES);
        client.write(new byte[] {SOCKS_5, reply, 0, IPV4, 0, 0, 0, 0, 0, 0}); // The bound address is empty.
    }

    private static void relay(ServerConnection client, RawServer server) throws IOException {
        try (Socket upstream =
                new Socket(InetAddress.getLoopbackAddress(), server.uri("").getPort())) {
            upstream.setTcpNoDelay(true);
            DaemonThread.start("tunnel", () -> relayResponses(upstream, client));
            while (true) {
                upstream.getOutputStream().write(client.readByte());
            }
        }
    }

    private static void relayResponses(Socket upstream, ServerConnection client) {
        byte[] bytes = new byte[8_192];
        try {
            for (int count = upstream.getInputStream().read(bytes);
                    count > 0;
                    count = upstream.getInputStream().read(bytes)) {
                client.write(Arrays.copyOf(bytes, count));
            }
        } catch (IOException closed) {
            // One side closed the tunnel.
        }
    }
}
