package dev.pinwheel.etcd.embedded.command;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/**
 * Runs an embedded cluster until the process gets SIGTERM: {@code bin/embedded-etcd [--members N] [--port P] [--version
 * V] [--tls DIR [--client-cert-auth]]}.
 *
 * <p>Prints {@code ready URL,URL,…} on one line when all members are ready. {@code --help} explains the options.
 *
 * <p>With {@code --tls}, a new CA issues the members' certificates for localhost and 127.0.0.1. The command writes
 * {@code ca.pem}, {@code client.pem} and {@code client-key.pem} to the directory for clients to use, and fails if one
 * of them already exists. On POSIX file systems, only the owner can read the key. With {@code --client-cert-auth},
 * clients must present a certificate.
 */
public final class EmbeddedEtcdCommand {
    private EmbeddedEtcdCommand() {}

    /**
     * Runs the command. Exits with status 2 for invalid arguments, and 1 if the cluster cannot start.
     *
     * @throws InterruptedException if the waiting thread is interrupted
     */
    public static void main(String... args) throws InterruptedException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        if (List.of(args).contains("--help")) {
            CommandLine.HELP.lines().forEach(out::println);
            return;
        }
        try {
            EmbeddedEtcd cluster = CommandLine.parse(args).start();
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "embedded-etcd-end"));
            out.println(ready(cluster));
        } catch (IllegalArgumentException wrong) {
            err.println(wrong.getMessage());
            System.exit(2);
        } catch (UncheckedIOException failed) {
            err.println(failed.getMessage());
            System.exit(1);
        }
        new CountDownLatch(1).await(); // Block forever to keep the JVM alive, because the members' threads are daemons.
    }

    private static String ready(EmbeddedEtcd cluster) {
        return "ready " + cluster.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
    }
}
