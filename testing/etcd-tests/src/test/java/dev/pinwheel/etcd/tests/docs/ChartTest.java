package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The README's chart must match the tables in the manual. */
class ChartTest {
    private static final Pattern FIGURE = Pattern.compile(">([\\d.–]+)(?: s)?</text>");
    private static final int COLUMN_OF_64_GETS = 2;

    @Test
    void chart_matchesTheTables() throws IOException {
        List<String> expected = new ArrayList<>(figures("faults.md", "`pause-follower`"));
        expected.addAll(figures("faults.md", "`kill-follower`"));
        expected.add(figures("performance.md", "**Pinwheel**").get(COLUMN_OF_64_GETS));
        expected.add(figures("performance.md", "jetcd").get(COLUMN_OF_64_GETS));
        expected.add("1.00");

        List<String> drawn = FIGURE.matcher(read("comparison.svg"))
                .results()
                .map(figure -> figure.group(1))
                .toList();

        assertThat(drawn).as("the figures that bin/bench-v3 chart has drawn").isEqualTo(expected);
    }

    /**
     * Returns the figures in the first table row with this name. In faults.md, that row is in the read downtime table.
     */
    private static List<String> figures(String page, String name) throws IOException {
        String row = read(page)
                .lines()
                .filter(line -> line.startsWith("| " + name + " |"))
                .findFirst()
                .orElseThrow();
        return Pattern.compile("\\| ([\\d.–]+)")
                .matcher(row)
                .results()
                .map(cell -> cell.group(1))
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Project.file("docs/production/" + file));
    }
}
