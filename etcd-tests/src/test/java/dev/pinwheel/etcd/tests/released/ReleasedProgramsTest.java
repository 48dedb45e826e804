package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs of a released version, with their class files as they were compiled against it. Other tests run these:
 * {@code LaunchTest} and {@code ProgramsTest}.
 */
class ReleasedProgramsTest {
    private static final Path PROGRAMS = Path.of("src/test/resources/released/programs.jar");

    @Test
    void sources_compile(@TempDir Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (FileSystem jar = FileSystems.newFileSystem(PROGRAMS);
                Stream<Path> sources = Files.list(jar.getPath("source"));
                StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-d", classes.toString());

            boolean hasCompiled = compiler.getTask(
                            null, files, null, options, null, files.getJavaFileObjectsFromPaths(sources.toList()))
                    .call();

            assertThat(hasCompiled).as("the compiler prints the errors").isTrue();
        }
    }
}
