package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** A cluster that {@code bin/real-etcd} runs: with its options for TLS and authentication. */
public final class RealEtcdCommand implements AutoCloseable {
    private static final String READY = "ready ";

    private final Process process;
    private final List<URI> endpoints;

    private RealEtcdCommand(Process process, List<URI> endpoints) {
        this.process = process;
        this.endpoints = endpoints;
    }

    /** Starts an etcd of this version, such as 3.6, with options of {@code bin/real-etcd}. */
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

    /** Returns where its members serve clients. */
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
            ProcessBuilder process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
            process.environment().put("ETCD_BCRYPT_COST", "4"); // Checking a password then costs a 64th.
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
