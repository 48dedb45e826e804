package dev.pinwheel.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.keys.GapReason;
import dev.pinwheel.etcd.keys.KeysException;
import dev.pinwheel.etcd.keys.WatchGapException;
import dev.pinwheel.etcd.keys.WatchOptions;
import dev.pinwheel.etcd.keys.WatchPosition;
import dev.pinwheel.etcd.keys.Watcher;
import dev.pinwheel.etcd.testing.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that programs written for the earliest releases, which use the v2 API's old names, still work. */
@Tag("programs")
class OldNamesTest {
    /** Runs two builds of the program: a fresh one, and a jar compiled against the earliest releases. */
    @ParameterizedTest
    @ValueSource(strings = {"target/test-classes", "src/test/resources/first-programs.jar"})
    void quickstart_runs(String programs) {
        assertThat(run(programs, "Quickstart")).contains("And so was the one after it, at once: action set");
    }

    @ParameterizedTest
    @ValueSource(strings = {"target/test-classes", "src/test/resources/first-programs.jar"})
    void exampleOfReadme_runs(String programs) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            String endpoint = cluster.endpoints().get(0).toString();

            assertThat(run(programs, "ReadmeExample", endpoint)).contains("hello" + System.lineSeparator());
            assertThat(run(programs, "ReadmeExample", endpoint)).contains("led by me");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"target/test-classes", "src/test/resources/first-programs.jar"})
    void replacedNames_stillWork(String programs) {
        assertThat(run(programs, "FirstNames"))
                .contains(
                        "permissions: true false",
                        "code: 100",
                        "bytes: 3",
                        "https has written /a",
                        "valid later: true",
                        "puts: 1",
                        "trusted again: true",
                        "caught: DeadlineExceededException");
    }

    @ParameterizedTest
    @ValueSource(strings = {"target/test-classes", "src/test/resources/released/programs-eca8a9c.jar"})
    void restoredNames_workAgain(String programs) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            assertThat(run(programs, "RestoredNames", cluster.endpoints().get(0).toString()))
                    .contains("next change: second", "caught: text/html <p>Welcome</p>", "made: text/plain hi");
        }
    }

    @Test
    void programCompiledAgainst011_setsStartupTimeout() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            String endpoint = cluster.endpoints().get(0).toString();

            assertThat(run("src/test/resources/released/programs-0.11.0.jar", "StartupTimeout", endpoint))
                    .contains("stored: 1");
        }
    }

    private static String run(String programs, String name, String... arguments) {
        return ChildJvm.of("dev.pinwheel.etcd.examples." + name)
                .classPath(programs + File.pathSeparator + System.getProperty("java.class.path"))
                .arguments(arguments)
                .run()
                .all();
    }

    @Test
    @SuppressWarnings("deprecation")
    void exceptions_haveOldTypesAndMethods() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = EtcdClient.builder()
                        .headerTimeout(Duration.ofSeconds(30))
                        .endpoints(cluster.endpoints())
                        .build()) {
            assertThatThrownBy(() -> etcd.keys().get("/missing"))
                    .isInstanceOf(EtcdException.class)
                    .isInstanceOfSatisfying(
                            KeysException.class,
                            refused -> assertThat(refused.reason()).isEqualTo("Key not found"));

            WatchPosition elsewhere = WatchPosition.parse("c1@7");
            try (Watcher watcher = etcd.keys().watcher("/", WatchOptions.from(elsewhere))) {
                assertThatThrownBy(watcher::next)
                        .isInstanceOf(EtcdException.class)
                        .isInstanceOfSatisfying(WatchGapException.class, gap -> {
                            assertThat(gap.reason()).isEqualTo(GapReason.OTHER_CLUSTER);
                            assertThat(gap.position().index()).isNotNegative().isEqualTo(gap.to());
                        });
            }
        }
    }

    @Test
    void futures_work() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd =
                        EtcdClient.builder().endpoints(cluster.endpoints()).build()) {
            etcd.async().keys().set("/a", "1").join();

            assertThat(etcd.async().keys().removeTtl("/a").join().node().value())
                    .isEqualTo("1");
            assertThat(etcd.async().members().list().join()).hasSize(1);
            assertThat(etcd.async().auth().isEnabled().join()).isFalse();
            assertThat(etcd.async().stats().leader().join()).isNotNull();
        }
    }

    /** Loads every class, to detect references to internal classes that are missing or misnamed. */
    @Test
    void allClasses_areLinked() throws Exception {
        Path classes = Path.of(EtcdClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '.');
                Class<?> type = Class.forName(name.substring(0, name.length() - ".class".length()));
                assertThat(type.getDeclaredMethods()).isNotNull();
            }
        }
    }

    /**
     * first-members.txt lists the public methods and fields from the earliest releases, except for the changes
     * documented in docs/migration/updating.md.
     */
    @Test
    void membersOfFirstVersions_exist() throws IOException, ClassNotFoundException {
        for (String member : Files.readAllLines(Path.of("src/test/resources/first-members.txt"))) {
            String type = member.substring(0, member.indexOf(' '));

            assertThat(members(Class.forName(type))).contains(member);
        }
    }

    /** Returns a type's public field names, and its public method names with their JVM descriptors. */
    private static Stream<String> members(Class<?> type) {
        Stream<String> methods = Stream.of(type.getMethods())
                .map(method -> method.getName()
                        + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                                .toMethodDescriptorString());
        Stream<String> constants = Stream.of(type.getFields()).map(Field::getName);
        return Stream.concat(methods, constants).map(member -> type.getName() + " " + member);
    }
}
