package dev.pinwheel.etcd.tests.network;

import dev.pinwheel.etcd.testing.Ports;
import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.tests.support.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** A dnsmasq process on loopback that serves SRV records. */
public record NameServer(Process process, InetSocketAddress address) implements AutoCloseable {
    private static final int ATTEMPTS = 3;

    /** Starts a name server. Each record has the form "name,target,port,priority,weight". */
    public static NameServer start(String... records) {
        for (int attempt = 1; ; attempt++) {
            NameServer server = launch(freeAddress(), records);
            try {
                server.awaitReady();
                return server;
            } catch (ConditionTimeoutException | TerminalFailureException notReady) {
                // Another process may have taken the port before dnsmasq did.
                server.close();
                if (attempt == ATTEMPTS) {
                    throw new IllegalStateException("dnsmasq did not start", notReady);
                }
            }
        }
    }

    /** Restarts the server on the same address with different records. */
    public NameServer replace(String... records) {
        close();
        NameServer next = launch(address, records);
        next.awaitReady();
        return next;
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Ports.free(1).get(0));
    }

    private static NameServer launch(InetSocketAddress address, String... records) {
        try {
            List<String> command = new ArrayList<>(List.of(
                    Programs.require("dnsmasq"),
                    "--no-daemon",
                    "--conf-file=/dev/null",
                    "--listen-address=127.0.0.1",
                    "--bind-interfaces",
                    "--port=" + address.getPort(),
                    "--no-resolv",
                    "--no-hosts",
                    "--local=/example.test/"));
            for (String record : records) {
                command.add("--srv-host=" + record);
            }
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new NameServer(process, address);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady() {
        Timeouts.await()
                .failFast("dnsmasq has ended", () -> !process.isAlive())
                .ignoreExceptions()
                .until(() -> {
                    try (Socket ready = new Socket(address.getAddress(), address.getPort())) {
                        return ready.isConnected();
                    }
                });
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
