package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spring.internal.reload.WaitingRefresh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.endpoint.RefreshEndpoint;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Checks that an etcd import has the same precedence as an imported file in its place, after random imports, edits and
 * refreshes. Every document sets {@code owner} to a different value, so those values show the order of the sources.
 */
@Tag("slow")
class SameAsImportedFileTest extends ApplicationFixture {
    private static final int EDITS = 8;

    private final List<ConfigFile> local =
            new ArrayList<>(List.of(new ConfigFile("application"), new ConfigFile("application-prod")));
    private final List<ConfigFile> remote = List.of(new ConfigFile("remote-a"), new ConfigFile("remote-b"));

    private enum Edit {
        APPEND_DOCUMENT,
        IMPORT_LOCAL_FILE,
        CHANGE_LOCAL_VALUE,
        CHANGE_REMOTE_VALUE,
        TOGGLE_OPTIONAL
    }

    private static final class ConfigFile {
        final String name;
        final List<ConfigFile> imports = new ArrayList<>();
        int documents = 1;
        int version;
        boolean isOptional;

        ConfigFile(String stem) {
            name = stem + ".properties";
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(first, first + Integer.getInteger("histories", 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomHistory_givesTheSamePrecedence(long seed, @TempDir Path withEtcd, @TempDir Path withFiles)
            throws IOException {
        Random random = new Random(seed);
        for (ConfigFile file : remote) {
            apply(Edit.IMPORT_LOCAL_FILE, random);
            importAnywhere(file, random);
        }
        importAnywhere(pick(remote, random), random); // An import may be declared twice.
        write(withEtcd, withFiles);
        sources.add(RefreshEndpoint.class);
        ConfigurableApplicationContext actual = startIn(withEtcd);
        ConfigurableApplicationContext expected = startIn(withFiles);
        assertThat(owners(actual)).as("seed %d, at startup", seed).isEqualTo(owners(expected));

        List<Edit> history = new ArrayList<>();
        while (history.size() < EDITS) {
            do {
                Edit edit = pick(List.of(Edit.values()), random);
                history.add(edit);
                apply(edit, random);
            } while (random.nextBoolean());
            write(withEtcd, withFiles);
            assertThat(actual.getBean(WaitingRefresh.class).refresh().getStatus())
                    .isEqualTo(200);
            expected.getBean(ContextRefresher.class).refresh();

            assertThat(owners(actual)).as("seed %d, after %s", seed, history).isEqualTo(owners(expected));
        }
    }

    private void apply(Edit edit, Random random) {
        switch (edit) {
            case APPEND_DOCUMENT -> pick(local, random).documents++;
            case IMPORT_LOCAL_FILE -> {
                ConfigFile file = new ConfigFile("local-" + local.size());
                file.documents = random.nextInt(3);
                importAnywhere(file, random);
                local.add(file);
            }
            case CHANGE_LOCAL_VALUE -> pick(local, random).version++;
            case CHANGE_REMOTE_VALUE -> pick(remote, random).version++;
            case TOGGLE_OPTIONAL -> {
                ConfigFile file = pick(remote, random);
                file.isOptional = !file.isOptional;
            }
        }
    }

    private void importAnywhere(ConfigFile file, Random random) {
        List<ConfigFile> imports = pick(local, random).imports;
        imports.add(random.nextInt(imports.size() + 1), file);
    }

    private void write(Path withEtcd, Path withFiles) throws IOException {
        for (ConfigFile file : local) {
            Files.writeString(withEtcd.resolve(file.name), render(file, remote));
            Files.writeString(withFiles.resolve(file.name), render(file, List.of()));
        }
        for (ConfigFile file : remote) {
            etcd.kv().put("app/" + file.name, render(file, List.of()));
            Files.writeString(withFiles.resolve(file.name), render(file, List.of()));
        }
    }

    private static String render(ConfigFile file, List<ConfigFile> inEtcd) {
        String imports = file.imports.stream()
                .map(one -> inEtcd.contains(one) ? etcdLocation(one) : one.name)
                .collect(Collectors.joining(","));
        String documents = IntStream.range(0, file.documents)
                .mapToObj(index -> "owner=" + file.name + " document " + index + " version " + file.version)
                .collect(Collectors.joining("\n#---\n"));
        return imports.isEmpty() ? documents : "spring.config.import=" + imports + "\n" + documents;
    }

    private static String etcdLocation(ConfigFile file) {
        return (file.isOptional ? "optional:" : "") + "etcd:app/" + file.name;
    }

    private ConfigurableApplicationContext startIn(Path dir) {
        return start(
                "spring.config.location=" + dir.toUri(),
                "spring.profiles.active=prod",
                "pinwheel.etcd.config.watch=false");
    }

    private static List<Object> owners(ConfigurableApplicationContext context) {
        return context.getEnvironment().getPropertySources().stream()
                .flatMap(source -> Stream.ofNullable(source.getProperty("owner")))
                .toList();
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
