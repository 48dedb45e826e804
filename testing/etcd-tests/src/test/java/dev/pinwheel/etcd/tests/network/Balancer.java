package dev.pinwheel.etcd.tests.network;

import static dev.pinwheel.etcd.tests.network.Application.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.RealEtcd;
import dev.pinwheel.etcd.tests.support.V3Clients;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A real HAProxy or nginx in front of a cluster, configured as in docs/production/proxies.md. */
record Balancer(Kind kind, Process process, URI endpoint) implements AutoCloseable {
    enum Kind {
        HAPROXY_TCP,
        HAPROXY_HTTP2,
        NGINX
    }

    private static final String HAPROXY = """
            global
              nbthread 1
              maxconn 200
              hard-stop-after 2s
            listen etcd
              mode %s
              bind %s %s
              timeout connect 5s
              timeout client 1h
              timeout server 1h
              option httpchk GET /health
            %s
            """;

    @SuppressWarnings("InlineFormatString") // The template is too long to inline.
    private static final String NGINX = """
            daemon off;
            pid nginx.pid;
            error_log stderr;
            worker_shutdown_timeout 2s;
            events {}
            http {
              access_log off;
              client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
              uwsgi_temp_path uwsgi; scgi_temp_path scgi;
              upstream etcd { %s keepalive 64; }
              server {
                listen %s http2;
                keepalive_requests 200;
                client_max_body_size 0;
                location / { grpc_pass grpc://etcd; grpc_read_timeout 1h; grpc_send_timeout 1h; }
              }
            }
            """;

    static Balancer start(Kind kind, RealEtcd etcd, Path dir) throws IOException {
        String address = "127.0.0.1:" + Ports.free(1).get(0);
        Files.writeString(dir.resolve("config"), configuration(kind, address, etcd));
        List<String> command = kind == Kind.NGINX
                ? List.of(Programs.require("nginx"), "-e", "stderr", "-p", dir.toString(), "-c", "config")
                : List.of(Programs.require("haproxy"), "-W", "-db", "-f", "config");
        Process process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile())
                .start();
        Balancer balancer = new Balancer(kind, process, URI.create("http://" + address));
        try {
            eventually().until(() -> !process.isAlive() || V3Clients.isHealthy(balancer.endpoint()));
            assertThat(process.isAlive())
                    .as("%s runs%n%s", kind, Files.readString(dir.resolve("log")))
                    .isTrue();
            return balancer;
        } catch (RuntimeException notReady) {
            balancer.close();
            throw notReady;
        }
    }

    private static String configuration(Kind kind, String address, RealEtcd etcd) {
        String line = switch (kind) {
            case HAPROXY_TCP -> "  server %1$s %1$s check inter 5s";
            case HAPROXY_HTTP2 -> "  server %1$s %1$s check inter 5s check-proto h1 proto h2";
            case NGINX -> "server %s;";
        };
        String servers = etcd.members().stream()
                .map(member -> line.formatted(member.endpoint().getAuthority()))
                .collect(Collectors.joining("\n"));
        return switch (kind) {
            case HAPROXY_TCP -> HAPROXY.formatted("tcp", address, "", servers);
            case HAPROXY_HTTP2 -> HAPROXY.formatted("http", address, "proto h2", servers);
            case NGINX -> NGINX.formatted(servers, address);
        };
    }

    /** Reloads the configuration and waits for the old workers to exit, which closes all existing connections. */
    void reload() throws IOException, InterruptedException {
        List<ProcessHandle> workers = process.children().toList();
        assertThat(workers).isNotEmpty();
        Programs.signal(process, kind == Kind.NGINX ? "HUP" : "USR2");
        eventually().until(() -> workers.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Override
    public void close() {
        process.destroy(); // On SIGTERM, the master process also stops its workers.
        process.onExit().join();
    }
}
