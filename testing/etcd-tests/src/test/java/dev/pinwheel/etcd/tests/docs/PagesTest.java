package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the documentation's links and line lengths. */
class PagesTest {
    private static final Path ROOT = Project.ROOT;
    private static final Path BENCHMARKS = ROOT.resolve("testing/etcd-benchmarks/v3");
    private static final int MAX_LINE = 160;
    /** Matches {@code [text](file#anchor)}, and the definition {@code [label]: file#anchor}. */
    private static final Pattern LOCAL_LINK =
            Pattern.compile("(?m)(?:]\\(|^\\[[^]\\n]+]: )(?![a-z]+:)([^)#\\s]*)#?([^)\\s]*)(?:\\)|$)");

    private record Link(Path file, String anchor) {}

    static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
                Stream<Path> benchmarks = Files.list(BENCHMARKS)) {
            return Stream.concat(Stream.concat(top, docs), benchmarks)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLink_leadsToItsFileAndHeading(Path page) throws IOException {
        for (Link link : links(page)) {
            assertThat(link.file()).as("a link in %s", page).exists();
            // Anchors in links to Java files refer to the generated Javadoc, so bin/site checks them instead.
            if (!link.anchor().isEmpty() && !link.file().toString().endsWith(".java")) {
                assertThat(anchors(link.file())).as("%s in %s", link, page).contains(link.anchor());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLine_isShortEnoughToReview(Path page) throws IOException {
        assertThat(Files.readAllLines(page).stream().filter(line -> line.length() > MAX_LINE))
                .as("lines of %s with more than %d characters", page, MAX_LINE)
                .isEmpty();
    }

    /** The generated site doesn't include source files, so a link to a test would not work there. */
    @ParameterizedTest
    @ValueSource(strings = {"docs/start", "docs/programming", "docs/spring", "docs/production", "docs/migration"})
    void guides_doNotLinkToTests(String folder) throws IOException {
        for (Path page : pages()) {
            if (page.startsWith(ROOT.resolve(folder))) {
                assertThat(links(page))
                        .as("the links in %s", page)
                        .noneMatch(
                                link -> ROOT.relativize(link.file()).toString().contains("src/test"));
            }
        }
    }

    @Test
    void everyGuide_isReachedFromTheReadme() throws IOException {
        Set<Path> unreached = new HashSet<>(pages());
        Queue<Path> next = new ArrayDeque<>(List.of(ROOT.resolve("README.md")));
        while (!next.isEmpty()) {
            Path page = next.remove();
            if (unreached.remove(page)) {
                links(page).forEach(link -> next.add(link.file()));
            }
        }
        assertThat(unreached).noneMatch(page -> page.startsWith(ROOT.resolve("docs")));
    }

    private static List<Link> links(Path page) throws IOException {
        return LOCAL_LINK
                .matcher(withoutCodeBlocks(page))
                .results()
                .map(link -> new Link(
                        link.group(1).isEmpty()
                                ? page
                                : page.resolveSibling(link.group(1)).normalize(),
                        link.group(2)))
                .toList();
    }

    /** Returns the anchors that GitHub generates for the page's headings. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        withoutCodeBlocks(page).lines().filter(line -> line.startsWith("#")).forEach(heading -> {
            String name = heading.toLowerCase(Locale.ROOT)
                    .replaceAll("^#+ |[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = name;
            for (int repetition = 1; !anchors.add(anchor); repetition++) {
                anchor = name + "-" + repetition;
            }
        });
        return anchors;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?s)```.*?```", "");
    }
}
