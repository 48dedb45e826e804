package dev.pinwheel.etcd.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every Java code block of the documentation compiles, if the variables exist that it uses. */
class CodeBlocksTest {
    private static final List<Path> SPRING_PAGES =
            List.of(Project.file("docs/start/spring-boot.md"), Project.file("docs/start/spring-cloud.md"));
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    // Shared, because each one would read all jars again.
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern LAST_COLUMN = Pattern.compile("`([^`]+)` \\|\n");

    /** What the blocks are about, with the variables that they use. */
    private enum Subject {
        V3(
                "EtcdClient etcd; String[] endpoints; String endpoint; URI member; Path file, stored, dir;"
                        + " interface Balancer { void use(List<KeyValue> entries); } Balancer balancer;"
                        + " Mirror workers; List<String> log;"
                        + " interface Printer { void print(String page, long token); } Printer printer;",
                "recipes",
                "v3",
                "v3.admin",
                "v3.admin.Members",
                "v3.kv",
                "v3.lease",
                "v3.lease.Leases",
                "v3.lock",
                "v3.watch"),
        V2("EtcdV2Client etcd; String[] endpoints; Path stored;", "v2", "v2.keys"),
        EMBEDDED(
                "EmbeddedEtcd etcd;",
                "embedded",
                "embedded.fault",
                "embedded.journal",
                "embedded.junit",
                "embedded.request",
                "v3",
                "v3.kv"),
        TRANSPORT(
                "static class MyTransportFactory implements TransportFactory {"
                        + " public Transport create(TransportConfig config) { throw new IllegalStateException(); }"
                        + " public String name() { return \"mine\"; }"
                        + " public Set<Capability> capabilities() { return Set.of(); } }",
                "spi",
                "tck");

        private final String head;

        Subject(String members, String... packages) {
            head = Stream.concat(
                                    Stream.of(
                                            "java.io",
                                            "java.net",
                                            "java.time",
                                            "java.util",
                                            "java.util.concurrent",
                                            "java.util.stream"),
                                    Stream.concat(
                                                    Stream.of(""),
                                                    Arrays.stream(packages).map(name -> "." + name))
                                            .map(name -> "dev.pinwheel.etcd" + name))
                            .map(name -> "import " + name + ".*;\n")
                            .collect(Collectors.joining())
                    + "import java.nio.file.Files;\nimport java.nio.file.Path;\n"
                    + "import static org.assertj.core.api.Assertions.*;\nimport org.junit.jupiter.api.*;\n"
                    + "import org.junit.jupiter.api.extension.*;\nclass Block {\n"
                    + members + "\n";
        }

        String program(String block) {
            boolean hasMembers = block.startsWith("@") || block.startsWith("class ");
            return head + (hasMembers ? block : "void run() throws Exception {\n" + block + "}\n") + "}\n";
        }
    }

    @TempDir
    private Path dir;

    static Stream<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(Project.file("docs"))) {
            return Stream.concat(
                    Stream.of(Project.file("README.md")),
                    docs.filter(page -> page.toString().endsWith(".md"))
                            .filter(page -> !SPRING_PAGES.contains(page))
                            .sorted())
                    .toList()
                    .stream();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyBlock_compiles(Path page) throws IOException {
        Matcher blocks = BLOCK.matcher(Files.readString(page));
        for (String block : blocks.results().map(result -> result.group(1)).toList()) {
            if (block.contains("jetcd") || block.contains("ByteSequence")) {
                continue; // Its test belongs to the embedded cluster.
            }
            Stream<String> programs = block.startsWith("import ")
                    ? Stream.of(block.replace("public class", "class"))
                    : Arrays.stream(Subject.values()).map(subject -> subject.program(block));
            StringWriter errors = new StringWriter();
            assertThat(programs.anyMatch(program -> compiles(program, errors)))
                    .as("%s%n%s", block, errors)
                    .isTrue();
        }
    }

    /** These blocks need Spring, so bin/consumers compiles and runs them. */
    @ParameterizedTest
    @FieldSource("SPRING_PAGES")
    void everyBlockForSpringBoot_isCodeThatRuns(Path page) throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String folder : List.of("../etcd-examples/spring-boot/src", "../consumers/spring-boot")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.append(Files.readString(file));
                }
            }
        }

        assertThat(BLOCK.matcher(Files.readString(page)).results().map(block -> block.group(1)))
                .isNotEmpty()
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block));
    }

    @ParameterizedTest
    @ValueSource(strings = {"from-v3-clients.md", "from-jetcd.md"})
    void everyCallInTheTableOfOtherClients_compiles(String page) throws IOException {
        Matcher calls = LAST_COLUMN.matcher(Files.readString(Project.file("docs/migration/" + page)));
        String statements = calls.results().map(call -> call.group(1) + ";\n").collect(Collectors.joining());

        StringWriter errors = new StringWriter();
        assertThat(statements).contains("kv.put(");
        assertThat(compiles(Subject.V3.program("Kv kv = etcd.kv();\n" + statements), errors))
                .as("%s", errors)
                .isTrue();
    }

    private boolean compiles(String program, Writer errors) {
        try {
            Path source = Files.writeString(dir.resolve("Block.java"), program);
            return COMPILER.getTask(
                            errors,
                            FILES,
                            null,
                            List.of("-proc:none", "-nowarn", "-d", dir.toString()),
                            null,
                            FILES.getJavaFileObjects(source))
                    .call();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
