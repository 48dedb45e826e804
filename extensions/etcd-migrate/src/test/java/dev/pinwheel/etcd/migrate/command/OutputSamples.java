package dev.pinwheel.etcd.migrate.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.migrate.Progress;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/**
 * Produces the JSON progress output directly, because a real run may finish a phase before printing anything for it.
 */
public final class OutputSamples {
    private OutputSamples() {}

    public static String progressAndSummary(Progress progress) {
        return json(output -> {
            output.progress(progress);
            output.summary(progress);
        });
    }

    public static String deleting() {
        return json(output -> output.deleting(1));
    }

    private static String json(Consumer<Output> event) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        Output output = new Output(stream, stream, true);
        Awaitility.await().pollInSameThread().until(() -> {
            event.accept(output);
            return printed.size() > 0;
        });
        return printed.toString(UTF_8);
    }
}
