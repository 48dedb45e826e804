package dev.pinwheel.etcd.tck.certification;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.tck.fixture.Plural;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/**
 * Joins the results of the rules and of the random tests in one report.
 *
 * <p>They come from different classes and engines, in any order and perhaps from different JVMs. So each is stored in a
 * file next to the report, until the code under test changes.
 */
public final class ReportFile {
    private static final String BUILD = "build";
    private static final String VERDICT = "verdict";
    private static final String RULES = "rules";
    private static final String FAILED = "**failed**";

    private final TransportFactory factory;
    private final Path directory;

    public ReportFile(TransportFactory factory, Path directory) {
        this.factory = factory;
        this.directory = directory;
    }

    Path path() {
        return directory.resolve(factory.name() + ".md");
    }

    void publishRules(String verdict, String markdown) {
        publish(Map.of(VERDICT, verdict, RULES, "Ended " + now() + ". " + markdown));
    }

    public void publishPassed(RandomTest test, int samples) {
        publish(test, "passed " + Plural.of(samples, "sample"));
    }

    public void publishFailed(RandomTest test, String seed) {
        publish(test, FAILED + " with the seed " + seed);
    }

    public void publishSkipped(RandomTest test, String reason) {
        publish(test, "skipped: " + reason);
    }

    private void publish(RandomTest test, String result) {
        publish(Map.of(test.name(), result + " | " + now()));
    }

    private void publish(Map<String, String> results) {
        String build = BuildId.of(factory);
        synchronized (ReportFile.class) { // A file lock keeps out only other JVMs.
            try {
                Files.createDirectories(directory);
                try (FileChannel file =
                        FileChannel.open(directory.resolve(factory.name() + ".results"), CREATE, READ, WRITE)) {
                    var unused = file.lock(); // Closing the channel releases it.
                    Properties stored = new Properties();
                    stored.load(Channels.newInputStream(file));
                    if (!build.equals(stored.setProperty(BUILD, build))) {
                        stored.keySet().retainAll(Set.of(BUILD));
                    }
                    stored.putAll(results);
                    stored.store(Channels.newOutputStream(file.truncate(0)), null);
                    Files.writeString(path(), markdown(stored));
                }
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }

    private String markdown(Properties results) {
        StringBuilder verdict = new StringBuilder(results.getProperty(VERDICT, "not certified"));
        StringBuilder rows = new StringBuilder();
        for (RandomTest test : RandomTest.values()) {
            String result = test.whyNotApplicable(() -> factory)
                    .map(reason -> "not applicable: " + reason + " | ")
                    .orElse(results.getProperty(test.name(), "not run | "));
            rows.append("| ").append(test.title()).append(" | ").append(result).append(" |\n");
            if (result.startsWith(FAILED)) {
                verdict.append("; fails ").append(test.title());
            }
        }
        return "# Transport \"" + factory.name() + "\": " + verdict + "\n\n"
                + "## Random tests\n\n| property | result | ended |\n|---|---|---|\n" + rows
                + "\n## Rules\n\n" + results.getProperty(RULES, "TransportTck has not run on this build.\n");
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }
}
