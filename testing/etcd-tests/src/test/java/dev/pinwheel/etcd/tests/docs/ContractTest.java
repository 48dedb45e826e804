package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.rule.Level;
import dev.pinwheel.etcd.tck.rule.Rule;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The form of docs/internals/contract.md. */
class ContractTest {
    private static final Path CONTRACT = Project.file("docs/internals/contract.md");
    private static final Pattern NUMBER = Pattern.compile("\\*\\*[A-Z]+[0-9.]+\\*\\*");

    @Test
    void everyRule_hasOneLineAndItsOwnNumber() throws IOException {
        String contract = Files.readString(CONTRACT);
        List<String> numbers =
                NUMBER.matcher(contract).results().map(MatchResult::group).toList();

        assertThat(numbers)
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(number -> contract.contains("- " + number), "begins an item");
        assertThat(contract.lines().filter(line -> line.startsWith(" ") && !line.startsWith("  - **")))
                .as("continued lines")
                .isEmpty();
    }

    @Test
    void rulesOfTransports_areThoseOfTheCertification() throws IOException {
        List<String> lines = Files.readAllLines(CONTRACT).stream()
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
}
