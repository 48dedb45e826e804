package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.rule.Level;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the contract matches the TCK, and that every rule cited in code or documentation exists. */
class ContractTest {
    private static final Pattern DEFINITION = Pattern.compile("\\*\\*([A-Z]+[0-9.]+)\\*\\*");
    /** Matches only IDs with a dot, because shorter ones such as V3 also have other meanings. */
    private static final Pattern CITATION = Pattern.compile("\\b(?:TC|[FCEOWKVLT])[0-9]+(?:\\.[0-9]+)+\\b");

    @Test
    void everyRule_startsAListItemAndHasAUniqueId() throws IOException {
        String contract = contract();

        assertThat(ids(contract))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(id -> contract.contains("- **" + id + "**"), "starts a list item");
    }

    @Test
    void everyCitedRule_exists() throws IOException {
        List<String> ids = ids(contract());
        List<Path> files = new ArrayList<>(PagesTest.pages());
        addJavaSources(Project.ROOT, files);
        List<String> unknown = new ArrayList<>();

        for (Path file : files) {
            CITATION.matcher(Files.readString(file))
                    .results()
                    .map(MatchResult::group)
                    .filter(id -> !ids.contains(id))
                    .forEach(id -> unknown.add(id + " in " + Project.ROOT.relativize(file)));
        }

        assertThat(unknown).as("citations of rules that do not exist").isEmpty();
    }

    @Test
    void transportRules_matchTheTck() throws IOException {
        List<String> lines = contract()
                .lines()
                .filter(line -> line.matches("- \\*\\*T[0-9].*"))
                .map(line -> line.replace("`", ""))
                .toList();

        for (Rule rule : Rule.values()) {
            String number = "- **" + rule.id() + "** ";
            String level = rule.level() == Level.REQUIRED
                    ? ""
                    : "(" + rule.level().name().toLowerCase(Locale.ROOT) + ") ";
            String found = lines.stream()
                    .filter(line -> line.startsWith(number))
                    .findFirst()
                    .orElse("");
            assertThat(found).startsWithIgnoringCase(number + level + rule.sentence() + ".");
        }
        assertThat(lines).hasSameSizeAs(Rule.values());
    }

    /** Returns all pages of the contract, with each wrapped rule joined into one line. */
    private static String contract() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path page : PagesTest.pages()) {
            if (page.getFileName().toString().startsWith("contract")) {
                text.append(Files.readString(page));
            }
        }
        return text.toString().replaceAll("\\R +(?=[^ -])", " ");
    }

    private static List<String> ids(String contract) {
        return DEFINITION.matcher(contract).results().map(id -> id.group(1)).toList();
    }

    /** Skips build output, which other modules may be changing. */
    private static void addJavaSources(Path folder, List<Path> sources) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".java")) {
                    sources.add(entry);
                } else if (Files.isDirectory(entry) && !name.equals("target") && !name.startsWith(".")) {
                    addJavaSources(entry, sources);
                }
            }
        }
    }
}
