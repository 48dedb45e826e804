package dev.pinwheel.etcd.embedded.command;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.embedded.tls.CertificateAuthority;
import dev.pinwheel.etcd.embedded.tls.CertificateSpec;
import dev.pinwheel.etcd.embedded.tls.PemFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The parsed command line. The member count, port and version are not validated until {@link #start}.
 *
 * @param version the etcd version; empty for the default
 * @param tls the directory for the certificates; empty for cleartext
 * @param authenticatesClients whether clients need a certificate
 */
record CommandLine(int members, int port, Optional<String> version, Optional<Path> tls, boolean authenticatesClients) {
    static final String USAGE = "usage: bin/embedded-etcd [--members N] [--port P] [--version 3.4|3.5|3.6|3.7]"
            + " [--tls DIR [--client-cert-auth]]";

    /** The output of {@code --help}. {@code bin/embedded-etcd} has a copy, so that it can print it without a build. */
    static final String HELP = USAGE + "\n" + """
            Runs an in-memory etcd cluster for tests on 127.0.0.1.
            Prints "ready URL,URL,..." once all members are up, and runs until Ctrl-C or SIGTERM.
              --members N         number of members (default: 1)
              --port P            port of the first member; the others use P+1, P+2, ... (default: any free ports)
              --version V         etcd version to emulate; 3.4 and 3.5 also serve the v2 API
                                  (default: 3.6, but with the v2 API)
              --tls DIR           serve HTTPS, and write ca.pem, client.pem and client-key.pem to DIR for clients;
                                  fails if any of these files already exists
              --client-cert-auth  require clients to present a certificate (only with --tls)
              --help              print this help and exit
            Exit status: 2 for invalid arguments, 1 if the cluster cannot start (for example, a port is in use).
            """;

    /**
     * Parses the arguments.
     *
     * @throws IllegalArgumentException if they are invalid; the message is for the user
     */
    static CommandLine parse(String... arguments) {
        CommandLine line = new CommandLine(1, 0, Optional.empty(), Optional.empty(), false);
        for (Iterator<String> rest = List.of(arguments).iterator(); rest.hasNext(); ) {
            line = line.with(rest.next(), rest);
        }
        if (line.authenticatesClients() && line.tls().isEmpty()) {
            throw new IllegalArgumentException("option --client-cert-auth requires --tls\n" + USAGE);
        }
        return line;
    }

    /**
     * Starts the cluster, and writes the certificates.
     *
     * @throws IllegalArgumentException if a number is out of range
     * @throws java.io.UncheckedIOException if a port cannot be bound or a file cannot be written
     */
    EmbeddedEtcd start() {
        EmbeddedEtcd.Builder cluster = EmbeddedEtcd.builder().members(members).port(port);
        version.ifPresent(cluster::version);
        tls.ifPresent(directory -> encrypt(cluster, directory));
        return cluster.start();
    }

    private void encrypt(EmbeddedEtcd.Builder cluster, Path directory) {
        CertificateAuthority authority = CertificateAuthority.create();
        PemFiles.write(directory, authority, authority.issue(CertificateSpec.client("client")));
        cluster.tls(authenticatesClients ? authority.mutualTls() : authority.serverTls());
    }

    private CommandLine with(String option, Iterator<String> rest) {
        return switch (option) {
            case "--members" -> new CommandLine(number(option, rest), port, version, tls, authenticatesClients);
            case "--port" -> new CommandLine(members, number(option, rest), version, tls, authenticatesClients);
            case "--version" ->
                new CommandLine(members, port, Optional.of(value(option, rest)), tls, authenticatesClients);
            case "--tls" ->
                new CommandLine(members, port, version, Optional.of(path(option, rest)), authenticatesClients);
            case "--client-cert-auth" -> new CommandLine(members, port, version, tls, true);
            default -> throw new IllegalArgumentException("unknown option " + option + "\n" + USAGE);
        };
    }

    private static int number(String option, Iterator<String> rest) {
        String text = value(option, rest);
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(
                    "option " + option + " must be a number: \"" + text + "\"\n" + USAGE, notANumber);
        }
    }

    private static Path path(String option, Iterator<String> rest) {
        String text = value(option, rest);
        try {
            return Path.of(text);
        } catch (InvalidPathException notAPath) {
            throw new IllegalArgumentException(
                    "option " + option + " must be a valid path: \"" + text + "\"\n" + USAGE, notAPath);
        }
    }

    private static String value(String option, Iterator<String> rest) {
        if (!rest.hasNext()) {
            throw new IllegalArgumentException("option " + option + " requires a value\n" + USAGE);
        }
        return rest.next();
    }
}
