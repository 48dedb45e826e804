package dev.pinwheel.etcd.internal.client;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * An HTTPS server that responds to every v2 read with the client certificate's common name, or "nobody" if there is no
 * certificate.
 */
final class IdentityServer implements AutoCloseable {
    private final HttpsServer server;

    IdentityServer(SSLContext context) throws IOException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = context.getDefaultSSLParameters();
                parameters.setWantClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        server.createContext("/", exchange -> answer((HttpsExchange) exchange));
        server.start();
    }

    String endpoint() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    private static void answer(HttpsExchange exchange) throws IOException {
        String node = "{\"key\":\"/user\",\"createdIndex\":1,\"modifiedIndex\":1,\"value\":\""
                + user(exchange.getSSLSession()) + "\"}";
        byte[] body = ("{\"action\":\"get\",\"node\":" + node + "}").getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.getResponseHeaders().add("X-Etcd-Index", "1");
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String user(SSLSession session) {
        try {
            return session.getPeerPrincipal().getName().replace("CN=", "");
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return "nobody";
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
