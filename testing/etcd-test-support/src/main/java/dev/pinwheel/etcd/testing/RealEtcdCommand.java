package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** A real etcd cluster started by the {@code bin/real-etcd} script, which can set up TLS and authentication. */
public final class RealEtcdCommand implements AutoCloseable {
    private static final String READY = "ready ";

    private final Process process;
    private final List<URI> endpoints;

    private RealEtcdCommand(Process process, List<URI> endpoints) {
        this.process = process;
        this.endpoints = endpoints;
    }

    /** Starts the given etcd version, such as 3.6. The options are passed to {@code bin/real-etcd}. */
    public static RealEtcdCommand start(String version, String... options) {
        Programs.require("etcd", version);
        Programs.require("curl");
        if (List.of(options).contains("--tls")) {
            Programs.require("openssl");
        }
        Process process = run(Stream.concat(Stream.of(version), Arrays.stream(options)));
        String line = firstLine(process);
        if (!line.startsWith(READY)) {
            process.destroy();
            throw new IllegalStateException("bin/real-etcd printed: " + line);
        }
        String[] urls = line.substring(READY.length()).split(",", -1);
        return new RealEtcdCommand(process, Arrays.stream(urls).map(URI::create).toList());
    }

    /** Returns the members' client URLs. */
    public List<URI> endpoints() {
        return endpoints;
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }

    private static Process run(Stream<String> arguments) {
        List<String> command =
                new ArrayList<>(List.of(Project.file("bin/real-etcd").toString(), "--no-install", "--no-build"));
        command.addAll(arguments.toList());
        try {
            ProcessBuilder process = Programs.withoutEtcdVariables(new ProcessBuilder(command))
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            // The lowest bcrypt cost makes password checks 64 times cheaper than the default.
            process.environment().put("ETCD_BCRYPT_COST", "4");
            process.environment().put("ETCD_UNSAFE_NO_FSYNC", "true");
            return process.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String firstLine(Process process) {
        try {
            String line = process.inputReader(UTF_8).readLine();
            if (line == null) {
                throw new IllegalStateException("bin/real-etcd failed; it has printed why");
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
