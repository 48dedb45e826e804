package dev.pinwheel.etcd.dagger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that released bindings don't change. They are package-private, but applications call Dagger's generated
 * factories, which are named after them.
 */
class ReleasedBindingsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");

    /**
     * Also writes the current binding signatures to {@code target/bindings.txt}, to be recorded at the next release.
     */
    @Test
    void bindings_keepTheirNamesAndTypes() throws IOException {
        List<String> current = Stream.of(EtcdModule.class, EtcdV2Module.class)
                .flatMap(module -> Stream.of(module.getDeclaredMethods()))
                .filter(method -> !method.isSynthetic())
                .map(Method::toGenericString)
                .sorted()
                .toList();
        Files.write(Files.createDirectories(Path.of("target")).resolve("bindings.txt"), current);

        assertThat(Files.readAllLines(RELEASED.resolve("bindings.txt")))
                .isNotEmpty()
                .filteredOn(line -> !current.contains(line))
                .as("released bindings that are gone; keep them beside the new ones")
                .isEmpty();
    }

    /** Each jar holds a program that calls Dagger's generated factories and throws if a result is wrong. */
    @ParameterizedTest
    @CsvSource({"programs-0.3.0.jar, Injected", "programs-0.10.0.jar, BothApis"})
    void componentsOfReleasedVersion_run(String jar, String program) throws Exception {
        URL[] path = {RELEASED.resolve(jar).toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, EtcdModule.class.getClassLoader())) {
            Method main = loader.loadClass(program).getMethod("main", String[].class);

            assertThatCode(() -> main.invoke(null, (Object) new String[0])).doesNotThrowAnyException();
        }
    }
}
