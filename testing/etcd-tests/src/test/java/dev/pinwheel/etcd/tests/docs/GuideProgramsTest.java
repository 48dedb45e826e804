package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the example programs from the README and from the Reactor and Kotlin guide. */
@Tag("programs")
class GuideProgramsTest {
    /** Excludes all transports except the JDK one, because the programs do not select a transport. */
    private static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*etcd-(transport-(?!jdk)|tests).*"))
            .collect(Collectors.joining(File.pathSeparator));

    @TempDir
    private Path dir;

    @Test
    void firstProgramOfReadme_writesAndReads() throws Exception {
        Matcher block = Pattern.compile("(?s)```java\n(.*?)```").matcher(Files.readString(Project.file("README.md")));
        assertThat(block.find()).as("the README has a program").isTrue();
        String source = "import dev.pinwheel.etcd.v3.EtcdClient; void main(String[] args) {"
                + block.group(1).replace("\"http://localhost:2379\"", "args") + "}";
        Path program = Files.writeString(dir.resolve("First.java"), source);

        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            assertThat(java(program.toString(), cluster.endpoints().get(0).toString()))
                    .contains("hello");
        }
    }

    @Test
    void readmeProgram_writesWatchesRegistersAndLocks() throws Exception {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            String endpoint = cluster.endpoints().get(0).toString();
            Path program = Path.of(save("README.md", "Example.java"));
            Files.writeString(program, Files.readString(program).replace("http://localhost:2379", endpoint));

            assertThat(java(program.toString())).contains("new worker: workers/7");

            try (EtcdClient etcd = V3Clients.builder().endpoints(endpoint).build()) {
                assertThat(etcd.kv().get("greeting")).map(KeyValue::value).contains("hello");
                assertThat(etcd.kv().get("report-state")).map(KeyValue::value).contains("done");
            }
        }
    }

    @Test
    void reactorProgram_writesAndWatches() throws Exception {
        assertSeesChange(save("docs/start/reactive.md", "Colors.java"));
    }

    @Test
    @Tag("slow")
    void kotlinProgram_writesAndWatches_andItsHelpersCancel() throws Exception {
        String source = save("docs/start/reactive.md", 1, "Colors.kt");
        java(
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-cp",
                CLASS_PATH,
                "-d",
                dir.toString(),
                source,
                save("docs/start/reactive.md", 2, "Helpers.kt"),
                "src/test/resources/Cancellations.kt");
        assertSeesChange("ColorsKt");
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            assertThat(java("CancellationsKt", cluster.endpoints().get(0).toString()))
                    .contains("after a timeout: null", "the parent goes on", "the late lock is free");
        }
    }

    private void assertSeesChange(String program) throws Exception {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            assertThat(java(program, cluster.endpoints().get(0).toString())).contains("changed to green");
        }
    }

    private String save(String page, String file) throws IOException {
        return save(page, 0, file);
    }

    private String save(String page, int index, String file) throws IOException {
        Matcher block = Pattern.compile("(?s)```\\w+\n(import .*?)```").matcher(Files.readString(Project.file(page)));
        List<String> programs = block.results().map(found -> found.group(1)).toList();
        assertThat(programs).as("the programs of %s", page).hasSizeGreaterThan(index);
        return Files.writeString(dir.resolve(file), programs.get(index)).toString();
    }

    private String java(String main, String... arguments) {
        return ChildJvm.of(main)
                .classPath(dir + File.pathSeparator + CLASS_PATH)
                .arguments(arguments)
                .run()
                .all();
    }
}
