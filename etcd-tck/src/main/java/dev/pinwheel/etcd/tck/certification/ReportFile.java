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
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Joins the results of the rules and of the random tests in one report.
 *
 * <p>They come from different classes and engines, in any order and perhaps from different JVMs. So each is stored in a
 * file next to the report, until the code under test changes.
 */
public final class ReportFile {
    static final String NOT_COMPLIANT = "not compliant";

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

    /** Returns the verdict of the whole report, which also depends on the random tests that have run so far. */
    String publishRules(String verdict, String markdown) {
        return publish(Map.of(VERDICT, verdict, RULES, "Ended " + now() + ". " + markdown));
    }

    public void publishPassed(RandomTest test, int samples) {
        String result = "passed " + Plural.of(samples, "sample");
        publish(test, result);
        Console.print(test.title() + ": " + result);
    }

    /** Also prints the verdict, because the rule tests may already have printed "compliant". */
    public void publishFailed(RandomTest test, String seed) {
        print(publish(test, FAILED + " with the seed " + seed));
    }

    public void publishSkipped(RandomTest test, String reason) {
        publish(test, "skipped: " + reason);
    }

    void print(String verdict) {
        Console.print(factory.name() + " is " + verdict + " (" + path() + ")");
    }

    private String publish(RandomTest test, String result) {
        return publish(Map.of(test.name(), result + " | " + now()));
    }

    private String publish(Map<String, String> results) {
        String build = BuildId.of(factory);
        synchronized (ReportFile.class) { // A file lock keeps out only other JVMs.
            try {
                Files.createDirectories(directory);
                try (FileChannel file =
                        FileChannel.open(directory.resolve(factory.name() + ".results"), CREATE, READ, WRITE)) {
                    var _ = file.lock(); // Closing the channel releases it.
                    Properties stored = new Properties();
                    stored.load(Channels.newInputStream(file));
                    if (!build.equals(stored.setProperty(BUILD, build))) {
                        stored.keySet().retainAll(Set.of(BUILD));
                    }
                    stored.putAll(results);
                    stored.store(Channels.newOutputStream(file.truncate(0)), null);
                    Files.writeString(path(), markdown(stored));
                    return verdict(stored);
                }
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }

    private String markdown(Properties results) {
        StringBuilder rows = new StringBuilder();
        for (RandomTest test : RandomTest.values()) {
            String result = test.whyNotApplicable(() -> factory)
                    .map(reason -> "not applicable: " + reason + " | ")
                    .orElse(results.getProperty(test.name(), "not run | "));
            rows.append("| ").append(test.title()).append(" | ").append(result).append(" |\n");
        }
        return "# Transport \"" + factory.name() + "\": " + verdict(results) + "\n\n"
                + "## Random tests\n\n| property | result | ended |\n|---|---|---|\n" + rows
                + "\n## Rules\n\n" + results.getProperty(RULES, "TransportTck has not run on this build.\n");
    }

    /** A random test fails only for a required rule, so its failure overrides a better verdict of the other tests. */
    private static String verdict(Properties results) {
        String ofRules = results.getProperty(VERDICT, "not certified");
        String failed = Arrays.stream(RandomTest.values())
                .filter(test -> results.getProperty(test.name(), "").startsWith(FAILED))
                .map(RandomTest::title)
                .collect(Collectors.joining(", "));
        if (failed.isEmpty()) {
            return ofRules;
        }
        return ofRules.startsWith(NOT_COMPLIANT) ? ofRules + "; fails " + failed : NOT_COMPLIANT + ": fails " + failed;
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }
}
