package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs of released versions. Each jar has their sources, and their class files as they were compiled against that
 * version. {@code LaunchTest} and {@code ProgramsTest} run those of 0.1.0-SNAPSHOT, which are in {@code programs.jar}.
 * The later programs check their own results, so that no change of the tests can change what they expect.
 */
@Tag("programs")
class ReleasedProgramsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "programs.jar",
                "programs-0.2.0.jar",
                "programs-0.3.0.jar",
                "programs-0.4.0.jar",
                "programs-0.5.0.jar",
                "programs-0.6.0.jar",
                "programs-0.10.0.jar",
                "programs-0.11.0.jar",
                "programs-0.12.0.jar",
                "programs-0.13.0.jar",
                "programs-0.14.0.jar"
            })
    void sources_compile(String jar) throws IOException {
        assertCompiles(jar);
    }

    @Test
    @Tag("real-time") // The program has the client's default timeouts.
    void classFilesOfB7d5b806_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.2.0.jar", "Service", dir.toString());
    }

    @Test
    void classFilesOf4c6ecfa6_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.3.0.jar", "Coordination");
    }

    @Test
    void classFilesOf5f7d9117_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.4.0.jar", "Logins");
    }

    @Test
    void classFilesOfDb922964_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.5.0.jar", "Ports");
    }

    @Test
    void classFilesOf2acc54f1_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.6.0.jar", "Waiting");
    }

    @Test
    void classFilesOfAd3f58e7_getTheResultsOfTheirVersion() throws Exception {
        run("programs-0.10.0.jar", "Gateways");
    }

    @Test
    void programsCompiledAgainst011_behaveTheSame() throws Exception {
        run("programs-0.11.0.jar", "Withdrawals");
    }

    @Test
    void programsCompiledAgainst012_behaveTheSame() throws Exception {
        run("programs-0.12.0.jar", "Resets");
    }

    @Test
    void programsCompiledAgainst013_behaveTheSame() throws Exception {
        run("programs-0.13.0.jar", "Attachments");
    }

    @Test
    void programsCompiledAgainst014_behaveTheSame() throws Exception {
        run("programs-0.14.0.jar", "Policies");
    }

    /** The class file is the same for 0.1.0-SNAPSHOT and 0.2.0-SNAPSHOT. Neither has {@code ContextException}. */
    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    void exhaustiveSwitchOfExceptions_compilesAndRuns() throws Exception {
        assertCompiles("programs-java21.jar");
        run("programs-java21.jar", "Switch");
    }

    private static void run(String jar, String program, String... arguments) throws Exception {
        URL[] path = {RELEASED.resolve(jar).toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, ReleasedProgramsTest.class.getClassLoader())) {
            loader.loadClass(program).getMethod("main", String[].class).invoke(null, (Object) arguments);
        }
    }

    private void assertCompiles(String name) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (FileSystem jar = FileSystems.newFileSystem(RELEASED.resolve(name));
                Stream<Path> sources = Files.list(jar.getPath("source"));
                StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-d", dir.toString());

            boolean hasCompiled = compiler.getTask(
                            null, files, null, options, null, files.getJavaFileObjectsFromPaths(sources.toList()))
                    .call();

            assertThat(hasCompiled).as("the compiler prints the errors").isTrue();
        }
    }
}
