package dev.pinwheel.etcd.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.pinwheel.etcd.EtcdClient;
import dev.pinwheel.etcd.InvalidResponseException;
import dev.pinwheel.etcd.Outcome;
import dev.pinwheel.etcd.keys.WatchEvent;
import dev.pinwheel.etcd.keys.WatchOptions;
import dev.pinwheel.etcd.keys.WatchPosition;
import dev.pinwheel.etcd.keys.Watcher;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;

/** A program written for the first release. It uses API names that were later removed and then restored. */
@SuppressWarnings("deprecation")
public final class RestoredNames {
    private RestoredNames() {}

    /** Runs the program against the etcd endpoint given as the first argument. */
    public static void main(String... arguments) throws IOException {
        URI endpoint = URI.create(arguments[0]);
        watchFromPosition(endpoint);
        askWebServer(endpoint.getHost());
        print(
                "made",
                new InvalidResponseException("wrong", endpoint, 200, "text/plain", "hi", Outcome.NOT_APPLIED, null));
    }

    private static void watchFromPosition(URI endpoint) {
        try (EtcdClient etcd =
                EtcdClient.builder().endpoints(endpoint.toString()).build()) {
            long index = etcd.keys().set("/a", "first").node().modifiedIndex();
            etcd.keys().set("/a", "second");
            try (Watcher watcher = etcd.keys().watcher("/a", WatchOptions.from(new WatchPosition("", index)))) {
                WatchEvent.Change change = (WatchEvent.Change) watcher.next();
                System.out.println("next change: " + change.node().value());
            }
        }
    }

    private static void askWebServer(String host) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.createContext("/", exchange -> {
            byte[] page = "<p>Welcome</p>".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        server.start();
        try (EtcdClient etcd = EtcdClient.builder()
                .endpoints("http://" + host + ":" + server.getAddress().getPort())
                .build()) {
            etcd.keys().get("/a");
        } catch (InvalidResponseException invalid) {
            print("caught", invalid);
        } finally {
            server.stop(0);
        }
    }

    private static void print(String how, InvalidResponseException invalid) {
        System.out.println(how + ": " + invalid.contentType() + " " + invalid.bodyStart());
    }
}
