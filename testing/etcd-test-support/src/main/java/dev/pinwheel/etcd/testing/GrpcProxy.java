package dev.pinwheel.etcd.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A real {@code etcd grpc-proxy} process, which coalesces its clients' watches and lease renewals. */
public record GrpcProxy(Process process, URI endpoint, Path dir) implements AutoCloseable {

    public static GrpcProxy start(List<URI> members, String... flags) {
        return startVersion(EtcdVersions.V3, members, flags);
    }

    /** Starts the proxy of an etcd version, such as "3.6". */
    public static GrpcProxy startVersion(String version, List<URI> members, String... flags) {
        try {
            Path dir = Files.createTempDirectory("grpc-proxy");
            String address = "127.0.0.1:" + Ports.free(1).get(0);
            List<String> command = new ArrayList<>(List.of(
                    Programs.require("etcd", version),
                    "grpc-proxy",
                    "start",
                    "--endpoints=" + members.stream().map(URI::getAuthority).collect(Collectors.joining(",")),
                    "--listen-addr=" + address,
                    // The proxy exits if it cannot reach its own advertised URL.
                    "--advertise-client-url=" + address,
                    "--data-dir=" + dir));
            command.addAll(List.of(flags));
            Process process = Programs.withoutEtcdVariables(new ProcessBuilder(command))
                    .redirectErrorStream(true)
                    .redirectOutput(dir.resolve("log").toFile())
                    .start();
            GrpcProxy proxy = new GrpcProxy(process, URI.create("http://" + address), dir);
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            // Any response will do. With authentication, the proxy reports itself as unhealthy because it has no user.
            HttpRequest health = HttpRequest.newBuilder(proxy.endpoint().resolve("/health"))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> http.send(health, BodyHandlers.discarding()));
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
        RealEtcd.delete(dir);
    }
}
