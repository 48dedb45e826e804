package dev.pinwheel.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.migrate.command.MigrateCommand;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs the migration command in this JVM and captures its output. That includes stderr, unless --json is set. */
final class Command {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    private final Thread thread;

    Command(URI endpoint, String... options) {
        List<String> words = new ArrayList<>(List.of("--endpoints", endpoint.toString()));
        words.addAll(List.of(options));
        PrintStream out = new PrintStream(printed, true, UTF_8);
        PrintStream err = words.contains("--json") ? new PrintStream(OutputStream.nullOutputStream()) : out;
        thread = V2Migration.daemon(
                "test", () -> status.completeAsync(() -> MigrateCommand.run(words, out, err), Runnable::run));
        thread.start();
    }

    /** Waits until the command prints the given text, and then interrupts it as a signal would. */
    Command stopAfter(String text) {
        try {
            WithCluster.eventually(() -> assertThat(printedSoFar()).contains(text));
        } finally {
            thread.interrupt();
        }
        return this;
    }

    int status() {
        assertThat(status).succeedsWithin(WithCluster.LIMIT);
        return status.join();
    }

    String output() {
        status();
        return printedSoFar();
    }

    /** Returns the output so far, with Unix line endings. */
    private String printedSoFar() {
        return printed.toString(UTF_8).replace(System.lineSeparator(), "\n");
    }
}
