package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.provider.RecipeSupport;
import dev.pinwheel.etcd.recipes.Recipes;
import dev.pinwheel.etcd.testing.ChildJvm;
import dev.pinwheel.etcd.tests.support.V3Clients;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes refuse a client of another version. The jars here have today's classes, and made-up versions. */
@Tag("programs")
class MixedVersionsTest {
    private static final String UNKNOWN = "unknown";

    @TempDir
    private Path dir;

    enum Packaging {
        CLASS_PATH,
        MODULE_PATH,
        SHADED
    }

    static final class Program {
        private Program() {}

        public static void main(String... arguments) {
            try (EtcdClient etcd = EtcdClient.connect(arguments[0])) {
                var unused = Recipes.of(etcd);
                System.out.print("accepted");
            } catch (IllegalStateException e) {
                System.out.print(e.getMessage());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CLASS_PATH,  1.0, 1.0, etcd-api 1.0",
        "CLASS_PATH,  2.0, 3.0, etcd-core 3.0",
        "MODULE_PATH, 2.0, 1.0, etcd-core 1.0",
        "SHADED,      2.0, 1.0, etcd-core 1.0"
    })
    void otherVersion_isRefusedWithTheNameOfTheBom(Packaging packaging, String api, String core, String found)
            throws Exception {
        assertThat(run(packaging, api, core, "2.0"))
                .isEqualTo("etcd-recipes 2.0 needs a client of the same version, but found " + found
                        + "; import the BOM dev.pinwheel.etcd:etcd-bom, and declare Pinwheel's artifacts without"
                        + " versions");
    }

    @ParameterizedTest
    @CsvSource({
        "CLASS_PATH,  2.0,     2.0",
        "MODULE_PATH, 2.0,     2.0",
        "SHADED,      2.0,     2.0",
        "CLASS_PATH,  unknown, 2.0",
        "CLASS_PATH,  2.0,     unknown"
    })
    void sameOrUnknownVersion_isAccepted(Packaging packaging, String client, String recipes) throws Exception {
        assertThat(run(packaging, client, client, recipes)).isEqualTo("accepted");
    }

    @Test
    void entryOfReleasedRecipes_refusesWithTheNameOfTheBom() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> RecipeSupport.of(etcd))
                    .withMessageContaining("import the BOM dev.pinwheel.etcd:etcd-bom");
        }
    }

    /** If the released recipes come first in a pom, Maven takes their API, too, and the core of the transport. */
    @Test
    void entryOfReleasedApi_refusesWithTheNameOfTheBom() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd =
                        V3Clients.builder().endpoints(cluster.endpoints()).build()) {
            assertThatException()
                    .isThrownBy(() ->
                            etcd.locks().getClass().getMethod("recipeSupport").invoke(etcd.locks()))
                    .havingCause()
                    .isInstanceOf(IllegalStateException.class)
                    .withMessageContaining("import the BOM dev.pinwheel.etcd:etcd-bom");
        }
    }

    private String run(Packaging packaging, String api, String core, String recipes) throws Exception {
        Map<String, String> versions =
                Map.of("etcd-api", api, "etcd-core", core, "etcd-transport-jdk", core, "etcd-recipes", recipes);
        for (Map.Entry<String, String> version : versions.entrySet()) {
            String name = packaging == Packaging.SHADED ? "application" : version.getKey();
            pack(version.getKey(), version.getValue(), dir.resolve(name + ".jar"));
        }
        Files.copy(onClassPath("jackson-core"), dir.resolve("jackson-core.jar"));

        String program = Path.of(Program.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        ChildJvm java = ChildJvm.of(Program.class);
        if (packaging == Packaging.MODULE_PATH) {
            java.options("-p", dir.toString(), "--add-modules=ALL-MODULE-PATH").classPath(program);
        } else {
            java.classPath(program + File.pathSeparator + dir + File.separator + "*");
        }
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            return java.arguments(cluster.endpoints().get(0).toString()).run().stdout();
        }
    }

    /** Adds an artifact to a jar, with the descriptor that Maven would write. */
    private static void pack(String artifact, String version, Path jar) throws IOException {
        Path source = onClassPath(artifact);
        try (FileSystem to = FileSystems.newFileSystem(jar, Map.of("create", true, "noCompression", true))) {
            if (Files.isDirectory(source)) {
                copy(source, to);
            } else {
                try (FileSystem from = FileSystems.newFileSystem(source)) {
                    copy(from.getPath("/"), to);
                }
            }
            Path descriptor = to.getPath("META-INF/maven/dev.pinwheel.etcd", artifact, "pom.properties");
            Files.createDirectories(descriptor.getParent());
            Files.deleteIfExists(descriptor);
            if (!version.equals(UNKNOWN)) {
                Files.writeString(descriptor, "version=" + version);
            }
        }
    }

    private static void copy(Path folder, FileSystem jar) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = jar.getPath("/", folder.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Returns the jar of an artifact, or its folder of classes. */
    private static Path onClassPath(String artifact) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> entry.endsWith(artifact + "/target/classes")
                        || String.valueOf(entry.getFileName()).matches(artifact + "-\\d.*\\.jar"))
                .findFirst()
                .orElseThrow();
    }
}
