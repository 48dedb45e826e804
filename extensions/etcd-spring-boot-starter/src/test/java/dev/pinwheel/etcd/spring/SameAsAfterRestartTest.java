package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Makes random configuration edits, and checks after each reload that the running application matches a freshly started
 * one. Use {@code -Dseed} and {@code -Dedits} to try other sequences.
 *
 * <p>A singleton bean keeps its map order. The test never sets a logger's level both directly and through a group.
 */
@Tag("slow")
class SameAsAfterRestartTest extends ManualReloadFixture {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int EDITS = Integer.getInteger("edits", 40);
    private static final String BAD_VALUE = "plain.size=many";
    private static final String HOST = "scoped.hosts[]";
    private static final List<String> VALUES = List.of("debug", "info", "warn", "error");
    private static final List<String> LOGGERS = List.of("test.single", "test.member", "org.hibernate.SQL");

    /** Groups of related properties. Each edit stays within one group, so that most swaps reorder a map or a list. */
    private static final List<List<String>> SECTIONS = List.of(
            List.of("scoped.rules.a", "scoped.rules.b.c", "scoped.rules[/d/**]"),
            List.of("scoped.zones.a.x", "scoped.zones.a.y", "scoped.zones.b.x"),
            List.of(HOST, HOST, HOST),
            List.of("plain.rules.a", "plain.rules.b", "plain.folder"),
            List.of("logging.level.test.single", "logging.level.team", "logging.level.sql"));

    private final Random random = new Random(SEED);

    private enum Edit {
        ADD,
        CHANGE,
        REMOVE,
        SWAP,
        MOVE,
        BREAK,
        REVERT
    }

    /** A property line. The edited file has two documents, and {@code document} (0 or 1) says which one contains it. */
    private record Line(String name, String value, int document) {}

    @Test
    void randomEdits_giveTheSameConfigurationAsARestart() {
        sources.addAll(List.of(Scoped.class, Plain.class, Shared.class, SimpleMeterRegistry.class));
        List<Line> lines =
                SECTIONS.stream().flatMap(List::stream).map(this::randomLine).toList();
        List<List<Line>> history = new ArrayList<>();
        ApplicationContext running = startWith(render(lines));

        for (int step = 0; step < EDITS; step++) {
            history.add(lines);
            Edit edit = pick(List.of(Edit.values()));
            String description = "seed " + SEED + ", step " + step + ", " + edit;
            switch (edit) {
                case BREAK -> {
                    List<String> broken = render(
                            lines.stream().map(line -> randomLine(line.name())).toList());
                    broken.add(BAD_VALUE);
                    reload(running, broken);
                    assertThat(states(running)).as(description).containsExactly("refused");
                }
                case MOVE -> lines = moveToOtherDocument(lines);
                case REVERT -> lines = pick(history);
                default -> lines = apply(edit, lines);
            }
            List<String> file = render(lines);
            reload(running, file);

            assertThat(states(running)).as(description).containsExactly("current");
            assertThat(configuration(running))
                    .as("%s: %s", description, file)
                    .isEqualTo(afterRestart(running.getBean(LoggingSystem.class), file));
        }
    }

    @Test
    void listMovedBetweenDocuments_isBoundFromTheLaterOne() {
        sources.add(Scoped.class);
        String first = "scoped.hosts[0]=a";
        String last = "scoped.hosts[1]=b";
        String whole = "scoped.hosts=c,d";
        ApplicationContext context = startWith(List.of(first, "#---", first, last));
        Scoped scoped = context.getBean(Scoped.class);

        reload(context, List.of(first, last, "#---", first));
        assertThat(scoped.getHosts()).containsExactly("a");

        reload(context, List.of(first, "#---", first, last));
        assertThat(scoped.getHosts()).containsExactly("a", "b");

        reload(context, List.of(whole, "#---", first));
        reload(context, List.of(first, "#---", whole));
        assertThat(scoped.getHosts()).containsExactly("c", "d");
    }

    /**
     * Moves one of a section's lines to the other document. Takes the last line from the document that has more of
     * them, so that a moved list entry often keeps its index.
     */
    private List<Line> moveToOtherDocument(List<Line> before) {
        List<String> section = random.nextBoolean() ? List.of(HOST) : pick(SECTIONS);
        List<Line> candidates = before.stream()
                .filter(line -> section.contains(line.name()))
                .collect(Collectors.groupingBy(Line::document))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
        Line last = candidates.get(candidates.size() - 1);
        List<Line> lines = new ArrayList<>(before);
        lines.remove(lines.lastIndexOf(last));
        lines.add(new Line(last.name(), last.value(), 1 - last.document()));
        return lines;
    }

    private List<Line> apply(Edit edit, List<Line> before) {
        List<Line> lines = new ArrayList<>(before);
        List<String> section = pick(SECTIONS);
        List<Line> present = new ArrayList<>(lines);
        present.removeIf(line -> !section.contains(line.name()));
        Collections.shuffle(present, random);
        if (edit == Edit.ADD || present.size() < 2) {
            String name = pick(section);
            lines.removeIf(line -> line.name().equals(name) && !name.equals(HOST));
            lines.add(random.nextInt(lines.size() + 1), randomLine(name));
        } else if (edit == Edit.CHANGE) {
            lines.set(lines.indexOf(present.get(0)), randomLine(present.get(0).name()));
        } else if (edit == Edit.REMOVE) {
            lines.remove(present.get(0));
        } else {
            Collections.swap(lines, lines.indexOf(present.get(0)), lines.indexOf(present.get(1)));
        }
        return lines;
    }

    private static List<String> render(List<Line> lines) {
        List<String> file = new ArrayList<>(List.of("logging.group.team=test.member"));
        for (int document = 0; document < 2; document++) {
            file.add("#---");
            int index = 0;
            for (Line line : lines) {
                if (line.document() == document) {
                    String name = line.name().equals(HOST) ? "scoped.hosts[" + index++ + "]" : line.name();
                    file.add(name + "=" + line.value());
                }
            }
        }
        return file;
    }

    private Line randomLine(String name) {
        return new Line(name, pick(VALUES), random.nextInt(2));
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    /**
     * Returns the configuration of a freshly started application. It shares the JVM's loggers with the running one, so
     * their levels are cleared first and restored afterwards.
     */
    private Map<String, Object> afterRestart(LoggingSystem logging, List<String> file) {
        Map<String, LogLevel> saved = levels(logging);
        LOGGERS.forEach(logger -> logging.setLogLevel(logger, null));
        try (ConfigurableApplicationContext restarted = startWith(file)) {
            return configuration(restarted);
        } finally {
            LOGGERS.forEach(logger -> logging.setLogLevel(logger, saved.get(logger)));
        }
    }

    private static Map<String, Object> configuration(ApplicationContext context) {
        Map<String, Object> all = new TreeMap<>(levels(context.getBean(LoggingSystem.class)));
        Scoped scoped = context.getBean(Scoped.class);
        // Compare these values as a string, so that map order matters.
        all.put("scoped", scoped.getRules() + " " + scoped.getZones() + " " + scoped.getHosts());
        context.getBean(Plain.class).getRules().forEach((key, value) -> all.put("plain.rules." + key, value));
        all.putAll(context.getBean(Shared.class).values);
        return all;
    }

    private static Map<String, LogLevel> levels(LoggingSystem logging) {
        return logging.getLoggerConfigurations().stream()
                .filter(logger -> LOGGERS.contains(logger.getName()) && logger.getConfiguredLevel() != null)
                .collect(Collectors.toMap(LoggerConfiguration::getName, LoggerConfiguration::getConfiguredLevel));
    }

    @RefreshScope
    @ConfigurationProperties("scoped")
    static class Scoped {
        private final Map<String, String> rules = new LinkedHashMap<>();
        private final Map<String, Map<String, String>> zones = new LinkedHashMap<>();
        private final List<String> hosts = new ArrayList<>();

        public Map<String, String> getRules() {
            return rules;
        }

        public Map<String, Map<String, String>> getZones() {
            return zones;
        }

        public List<String> getHosts() {
            return hosts;
        }
    }

    /** Simulates static fields. Real ones would be shared by the running and the restarted application. */
    static class Shared {
        final Map<String, String> values = new TreeMap<>();
    }

    @ConfigurationProperties("plain")
    static class Plain {
        private final Map<String, String> rules = new LinkedHashMap<>();

        @Autowired
        Shared shared = new Shared();

        public Map<String, String> getRules() {
            return rules;
        }

        public void setFolder(String folder) {
            shared.values.put("plain.folder", folder);
        }

        public void setSize(int size) {}
    }
}
