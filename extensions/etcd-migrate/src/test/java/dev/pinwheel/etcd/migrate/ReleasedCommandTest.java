package dev.pinwheel.etcd.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.migrate.command.OutputSamples;
import dev.pinwheel.etcd.v2.keys.SetOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Checks that scripts written for a released version of the command keep working. Add a new expectations file for each
 * release, and never edit the old ones.
 */
@Tag("slow")
class ReleasedCommandTest extends WithCluster {
    private static final Path RELEASED = Path.of("src/test/resources/released/command-b7d5b806.txt");
    private static final Map<JsonToken, String> TYPES = Map.of(
            JsonToken.VALUE_STRING, "text",
            JsonToken.VALUE_NUMBER_INT, "integer",
            JsonToken.VALUE_NUMBER_FLOAT, "decimal",
            JsonToken.VALUE_TRUE, "boolean",
            JsonToken.VALUE_FALSE, "boolean",
            JsonToken.START_ARRAY, "list");

    private final Set<String> found = new TreeSet<>();

    @Test
    void options_areAccepted_andListed() {
        String help = run("--help").output();
        for (String option : released("option ")) {
            // --help and --endpoints are already on the command line, so they are reported as duplicates. That error
            // also proves that the option is recognized.
            String twice = "option " + option.replace(" VALUE", "") + " was specified more than once\nRun"
                    + " with --help to list the options.\n";
            assertThat(run(("--help " + option).split(" ", -1)).output()).isIn(help, twice);
            assertThat(run("--help", option.replace(' ', '=')).output()).isIn(help, twice);
            // The help must list the option, because bin/migrate-v2 rejects unlisted options.
            assertThat(help + "--help ").containsPattern(option.replace(" VALUE", "") + "[ \\]]");
        }
    }

    @Test
    void statusAndJson_haveAllThatWasReleased() {
        set("a=1");
        keys.set("/app/session", "1", SetOptions.ttl(HOUR));
        note("after a copy is stopped", json("--ttl").stopAfter("following"));
        assertThat(inV3()).containsExactly("a=1", "session=1");
        note("if no key differs", json("--verify"));
        set("late=1");
        note("if keys differ", json("--verify"));
        note("if keys are left", json("--delete-source"));
        keys.delete("/app/late");
        keys.delete("/app/session");
        note("if no key is left", json("--delete-source"));
        note("for wrong arguments", json("--timeout=0"));
        note("after a failure", json("--overwrite"));
        noteFields(OutputSamples.progressAndSummary(Progress.START));
        noteFields(OutputSamples.progressAndSummary(Progress.START.withProblem(Optional.of("no leader"))));
        noteFields(OutputSamples.deleting());

        assertThat(Stream.of("status ", "json ")
                        .flatMap(kind -> released(kind).stream().map(line -> kind + line))
                        .filter(line -> !found.contains(line)))
                .as("released, but no longer offered by the command")
                .isEmpty();
    }

    @Test
    void textsToWaitFor_arePrinted() {
        set("a=1");
        String copied = run("--from=/app").stopAfter(" 0 keys/s").output();

        assertThat(copied + run("--from=/app", "--verify").output()).contains(released("text "));
    }

    private Command json(String option) {
        return run("--from=/app", "--json", option);
    }

    private void note(String situation, Command command) {
        found.add("status " + command.status() + " " + situation);
        noteFields(command.output());
    }

    private void noteFields(String output) {
        for (String line : output.lines().toList()) {
            Map<String, String> types = new LinkedHashMap<>();
            Map<String, String> values = new LinkedHashMap<>();
            try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), line)) {
                json.nextToken();
                for (String field = json.nextName(); field != null; field = json.nextName()) {
                    types.put(field, TYPES.get(json.nextToken()));
                    values.put(field, json.getString());
                    json.skipChildren();
                }
            }
            String event = values.get("event") + (values.containsKey("phase") ? "/" + values.get("phase") : "");
            types.forEach((field, type) -> found.add("json " + event + " " + field + " " + type));
        }
    }

    private static List<String> released(String kind) {
        try (Stream<String> lines = Files.lines(RELEASED)) {
            return lines.filter(line -> line.startsWith(kind))
                    .map(line -> line.substring(kind.length()))
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
