package dev.pinwheel.etcd.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.spring.internal.config.ConfigStatus;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.State;
import dev.pinwheel.etcd.v3.kv.Delete;
import dev.pinwheel.etcd.v3.kv.Operation;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeansException;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.ConfigurationPropertiesAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Runs histories of changes on small applications of {@link Idiom idioms}, and compares them with a fresh start of
 * plain Spring Cloud. After each step:
 *
 * <ul>
 *   <li>The change is refused if and only if a fresh start on it fails.
 *   <li>Every observation equals that of a fresh start on the last accepted content, apart from {@link #EXCEPTIONS}.
 *       The observations include the numbers of subscribers, timers, runs and lost tasks.
 *   <li>The state is {@code stale} only while a value differs.
 * </ul>
 *
 * <p>{@code -Dhistories.count} and {@code -Dhistories.seed} choose the random histories. Odd seeds use virtual threads,
 * unless {@code -Dhistories.virtual} is {@code true} or {@code false}.
 */
@Tag("slow")
class ReloadHistoriesTest extends ApplicationFixture {
    private static final long FIRST_SEED = Long.getLong("histories.seed", 0);
    private static final int COUNT = Integer.getInteger("histories.count", 12);
    private static final int IDIOMS_PER_HISTORY = 3;
    private static final int STEPS = 8;
    private static final List<String> UNRELATED = List.of("logging.level.example=debug", "logging.level.example=warn");

    private static final List<Idiom> IDIOMS = Stream.of(SingletonIdioms.ALL, ScopedIdioms.ALL, JobIdioms.ALL)
            .flatMap(List::stream)
            .toList();

    /** Where an application may differ from a fresh start, by idiom and observation. */
    private static final Map<String, Difference> EXCEPTIONS = Map.of(
            "record/size", Difference.AS_WITH_A_FILE,
            "injected/size", Difference.AS_WITH_A_FILE,
            "workers/lost tasks", Difference.REBINDING_RESTARTS_A_POOL_AS_WITH_A_FILE,
            "blind/size", Difference.STALE_WITH_A_WARNING,
            "filled/capacity", Difference.RESULT_OF_INIT_METHOD_STAYS,
            "region/bucket", Difference.RESULT_OF_INIT_METHOD_STAYS,
            "announced/entry from code", Difference.ENTRY_FROM_CODE_IS_LOST,
            "leaky/subscribers", Difference.SUBSCRIBER_MULTIPLIES,
            "provided/size", Difference.BEAN_THAT_WAITS_CANNOT_REFUSE);

    private enum Difference {
        AS_WITH_A_FILE,
        REBINDING_RESTARTS_A_POOL_AS_WITH_A_FILE,
        STALE_WITH_A_WARNING,
        RESULT_OF_INIT_METHOD_STAYS,
        ENTRY_FROM_CODE_IS_LOST,
        SUBSCRIBER_MULTIPLIES,
        BEAN_THAT_WAITS_CANNOT_REFUSE
    }

    /** The observations of a fresh start, or empty if it fails. Idioms are independent, so each one starts alone. */
    private static final Map<List<?>, Optional<Map<String, String>>> FRESH_STARTS = new HashMap<>();

    private final Map<Idiom, ConfigurableApplicationContext> controls = new HashMap<>();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path dir;

    @EnableScheduling
    @ImportAutoConfiguration({
        ConfigurationPropertiesAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class
    })
    static class PlainSpringCloud {}

    @ImportAutoConfiguration(EtcdAutoConfiguration.class)
    static class WithStarter {}

    static List<Idiom> idioms() {
        return IDIOMS;
    }

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + COUNT);
    }

    @ParameterizedTest
    @MethodSource("idioms")
    void eachKindOfEdit_givesTheValuesOfAFreshStart(Idiom idiom, CapturedOutput output) throws IOException {
        History history = new History(List.of(idiom), List.of(), IDIOMS.indexOf(idiom), false, output);
        for (List<String> setting : idiom.settings()) {
            for (String line : setting) {
                history.step(List.of(line));
            }
            history.step(List.of(setting.getFirst()));
            history.step(List.of(setting.getFirst(), UNRELATED.getFirst()));
            history.step(List.of());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomHistory_givesTheValuesOfAFreshStart(long seed, CapturedOutput output) throws IOException {
        Random random = new Random(new SplittableRandom(seed).nextLong()); // Neighboring seeds would start alike.
        List<Idiom> all = new ArrayList<>(IDIOMS);
        Collections.shuffle(all, random);
        List<Idiom> idioms = all.subList(0, IDIOMS_PER_HISTORY);
        List<List<String>> settings = Stream.concat(
                        Stream.of(UNRELATED), idioms.stream().flatMap(idiom -> idiom.settings().stream()))
                .toList();
        List<String> content = idioms.stream()
                .filter(_ -> random.nextBoolean())
                .map(idiom -> idiom.settings().getFirst().getFirst())
                .toList();
        // Most histories ask for each reload, because the watch waits for more changes.
        History history = new History(idioms, content, seed, random.nextInt(8) == 0, output);
        for (int step = 0; step < STEPS; step++) {
            boolean takesMistakeBack = random.nextInt(4) > 0;
            content = edit(takesMistakeBack ? history.accepted : content, settings, random);
            if (random.nextInt(8) == 0) {
                history.app.getBean(RefreshScope.class).refreshAll();
            }
            history.step(content);
        }
    }

    private static List<String> edit(List<String> before, List<List<String>> settings, Random random) {
        List<String> content = new ArrayList<>(before);
        for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
            List<String> setting = settings.get(random.nextInt(settings.size()));
            boolean deletes = content.removeAll(setting) && random.nextBoolean();
            if (!deletes) {
                boolean isOrdinary = random.nextBoolean();
                content.add(setting.get(random.nextInt(isOrdinary ? Math.min(2, setting.size()) : setting.size())));
            }
        }
        return content.stream().sorted().toList();
    }

    /** An application with the starter, and what has happened to it so far. */
    private final class History {
        final ConfigurableApplicationContext app;
        List<String> accepted;

        private final List<Idiom> idioms;
        private final boolean watches;
        private final CapturedOutput output;
        private final List<List<String>> contents = new ArrayList<>();

        /** The latest value of each observation in {@link #EXCEPTIONS}. */
        private final Map<String, String> latest = new HashMap<>();

        History(List<Idiom> idioms, List<String> content, long seed, boolean watches, CapturedOutput output)
                throws IOException {
            this.idioms = idioms;
            this.watches = watches;
            this.output = output;
            accepted = content;
            store(content);
            sources.clear();
            sources.addAll(List.of(PlainSpringCloud.class, WithStarter.class));
            idioms.forEach(idiom -> sources.addAll(idiom.beans()));
            app = start(
                    IMPORT,
                    "spring.config.location=" + localFile().toUri(),
                    "pinwheel.etcd.config.watch=" + watches,
                    "spring.task.scheduling.pool.size=2", // An endless stream occupies one thread.
                    "spring.threads.virtual.enabled=" + System.getProperty("histories.virtual", "" + (seed % 2 == 1)));
            for (Idiom idiom : idioms) {
                idiom.observe(app).forEach((what, value) -> latest.put(idiom + "/" + what, value));
                if (has(idiom, Difference.AS_WITH_A_FILE)) {
                    controls.put(idiom, startOnFile(idiom, "control", idiom.linesIn(content)));
                }
            }
        }

        void step(List<String> content) throws IOException {
            reload(store(content));

            boolean isValid = true;
            Set<Idiom> changed = new HashSet<>();
            for (Idiom idiom : idioms) {
                boolean isValidAlone = freshStart(idiom, content).isPresent() || isOnlyRejectedLater(idiom, content);
                isValid &= isValidAlone;
                if (isValidAlone && !idiom.linesIn(content).equals(idiom.linesIn(accepted))) {
                    changed.add(idiom);
                }
            }
            assertThat(report().state() == State.REFUSED)
                    .as("whether the last step of %s was refused: %s", contents, report())
                    .isEqualTo(!isValid);
            accepted = isValid ? content : accepted;

            boolean keepsAValue = false;
            for (Idiom idiom : idioms) {
                keepsAValue |= !compare(idiom, changed.contains(idiom));
            }
            if (isValid) {
                assertThat(report().state())
                        .as("the state after %s", contents)
                        .isEqualTo(keepsAValue ? State.STALE : State.CURRENT);
            }
        }

        /** Checks the idiom's observations, and returns false if one of them calls for the state {@code stale}. */
        private boolean compare(Idiom idiom, boolean hasOwnChange) throws IOException {
            if (isOnlyRejectedLater(idiom, accepted)) {
                assertThatThrownBy(() -> idiom.observe(app)).isInstanceOf(BeansException.class);
                return true;
            }
            boolean isCurrent = true;
            Map<String, String> expected =
                    new TreeMap<>(freshStart(idiom, accepted).orElseThrow());
            for (Map.Entry<String, String> fresh : expected.entrySet()) {
                String name = idiom + "/" + fresh.getKey();
                if (EXCEPTIONS.containsKey(name)) {
                    String actual = requireNonNull(idiom.observe(app).get(fresh.getKey()));
                    String before = requireNonNull(latest.put(name, actual));
                    fresh.setValue(
                            switch (EXCEPTIONS.get(name)) {
                                case AS_WITH_A_FILE ->
                                    requireNonNull(withAFile(idiom).get(fresh.getKey()));
                                case RESULT_OF_INIT_METHOD_STAYS -> before;
                                case REBINDING_RESTARTS_A_POOL_AS_WITH_A_FILE,
                                        ENTRY_FROM_CODE_IS_LOST,
                                        SUBSCRIBER_MULTIPLIES -> hasOwnChange ? actual : before;
                                case STALE_WITH_A_WARNING -> {
                                    isCurrent = actual.equals(fresh.getValue());
                                    boolean isExcused = idiom.linesIn(accepted).isEmpty() && hasWarnedAbout(idiom);
                                    yield isExcused ? actual : fresh.getValue();
                                }
                                case BEAN_THAT_WAITS_CANNOT_REFUSE -> fresh.getValue();
                            });
                }
            }
            // A stream restarts on the scheduler's thread, and a bean may be recreated on the watch thread.
            eventually()
                    .untilAsserted(() -> assertThat(idiom.observe(app))
                            .as("%s after %s", idiom, contents)
                            .isEqualTo(expected));
            return isCurrent;
        }

        private boolean hasWarnedAbout(Idiom idiom) {
            return output.getAll()
                    .lines()
                    .anyMatch(line -> line.matches(".*WARN.*cannot restore.* " + idiom + "\\..*"));
        }

        private Map<String, String> withAFile(Idiom idiom) throws IOException {
            ConfigurableApplicationContext control = requireNonNull(controls.get(idiom));
            Files.write(fileOf(idiom, "control"), idiom.linesIn(accepted));
            control.getBean(ContextRefresher.class).refresh();
            return idiom.observe(control);
        }

        /** Replaces etcd's content in one transaction, and returns its revision. */
        private long store(List<String> content) {
            Map<String, Operation> operations = new TreeMap<>();
            for (String line : contents.isEmpty() ? List.<String>of() : contents.getLast()) {
                operations.put(keyOf(line), Delete.key(keyOf(line)));
            }
            for (String line : content) {
                operations.put(keyOf(line), Put.of(keyOf(line), line.substring(line.indexOf('=') + 1)));
            }
            operations.put("app/unused", Put.of("app/unused", "0")); // An import needs a key.
            contents.add(content);
            return etcd.kv()
                    .commit(Txn.when().then(List.copyOf(operations.values())))
                    .position()
                    .revision();
        }

        private void reload(long revision) {
            if (watches) {
                eventually().until(() -> report().detail().matches("(?s)revision " + revision + "\\b.*"));
            } else {
                Object watch = app.getBean("etcdConfigWatch");
                ReflectionTestUtils.invokeMethod(watch, "refresh");
            }
        }

        private ConfigStatus.Report report() {
            return app.getBean(ConfigStatus.class).report().orElseThrow();
        }
    }

    private static String keyOf(String line) {
        return "app/" + line.substring(0, line.indexOf('='));
    }

    private static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    private static boolean has(Idiom idiom, Difference difference) {
        return EXCEPTIONS.entrySet().stream()
                .anyMatch(row -> row.getKey().startsWith(idiom + "/") && row.getValue() == difference);
    }

    private static boolean isOnlyRejectedLater(Idiom idiom, List<String> content) {
        return has(idiom, Difference.BEAN_THAT_WAITS_CANNOT_REFUSE)
                && content.contains(idiom + ".size=" + SingletonIdioms.TOO_LARGE);
    }

    private Optional<Map<String, String>> freshStart(Idiom idiom, List<String> content) throws IOException {
        List<?> key = List.of(idiom.name(), idiom.linesIn(content));
        if (!FRESH_STARTS.containsKey(key)) {
            try (ConfigurableApplicationContext fresh = startOnFile(idiom, "fresh", idiom.linesIn(content))) {
                FRESH_STARTS.put(key, Optional.of(idiom.observe(fresh)));
            } catch (BeansException | IllegalArgumentException _) { // The scheduler rejects an interval of zero.
                FRESH_STARTS.put(key, Optional.empty());
            }
        }
        return requireNonNull(FRESH_STARTS.get(key));
    }

    private ConfigurableApplicationContext startOnFile(Idiom idiom, String purpose, List<String> lines)
            throws IOException {
        Path file = Files.write(fileOf(idiom, purpose), lines);
        return new SpringApplicationBuilder(PlainSpringCloud.class)
                .sources(idiom.beans().toArray(Class<?>[]::new))
                .properties("spring.main.banner-mode=off", "spring.main.log-startup-info=false")
                .run("--spring.config.location=" + localFile().toUri() + "," + file.toUri());
    }

    private Path localFile() throws IOException {
        return Files.write(dir.resolve("local.properties"), SingletonIdioms.LOCAL_DEFAULTS);
    }

    private Path fileOf(Idiom idiom, String purpose) {
        return dir.resolve(idiom + "-" + purpose + ".properties");
    }

    @AfterEach
    void closeControls() {
        controls.values().forEach(ConfigurableApplicationContext::close);
    }
}
