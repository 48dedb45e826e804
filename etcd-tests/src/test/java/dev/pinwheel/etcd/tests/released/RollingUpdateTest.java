package dev.pinwheel.etcd.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.lease.Leases;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client of a released version, which the test builds from the history, shares a lock, an election and a registration
 * with today's client.
 */
@Tag("real-etcd")
@Tag("full")
class RollingUpdateTest {
    private static final String RELEASED = System.getProperty("released.commit", "b7d5b806");

    @TempDir
    private Path dir;

    @Test
    void oldAndNewInstance_shareLockElectionAndRegistration() throws IOException, InterruptedException {
        buildReleased();
        try (RealEtcdCommand cluster = RealEtcdCommand.start("3.6");
                EtcdClient etcd = EtcdClient.builder()
                        .transport("jetty")
                        .endpoints(cluster.endpoints())
                        .build()) {
            Process old = startReleased(cluster.endpoints().get(0).toString());
            try (BufferedReader output = old.inputReader(UTF_8)) {
                RollingUpdate.work(etcd, "new");
                assertThat(output.readLine()).isEqualTo("done");
                try (Leases.Registration registration = RollingUpdate.register(etcd, "new")) {
                    old.getOutputStream().close();

                    assertThat(old.waitFor()).isZero();
                    assertThat(value(etcd, RollingUpdate.REGISTERED)).isEqualTo("new");
                    registration.update("newer");
                    assertThat(value(etcd, RollingUpdate.REGISTERED)).isEqualTo("newer");
                }
                assertThat(value(etcd, RollingUpdate.COUNTER)).isEqualTo(Integer.toString(2 * RollingUpdate.ROUNDS));
            } finally {
                old.destroyForcibly();
            }
        }
    }

    private static String value(EtcdClient etcd, String key) {
        return etcd.kv().get(key).map(KeyValue::value).orElseThrow();
    }

    private Process startReleased(String endpoint) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        dir.resolve("classes") + File.pathSeparator + libraries(),
                        RollingUpdate.class.getName(),
                        endpoint,
                        "old")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private void buildReleased() throws IOException, InterruptedException {
        Path archive = dir.resolve("released.zip");
        int status = new ProcessBuilder("git", "archive", "--output=" + archive, RELEASED)
                .directory(new File(".."))
                .inheritIO()
                .start()
                .waitFor();
        assertThat(status).as("git has the commit " + RELEASED).isZero();
        Path classes = Files.createDirectory(dir.resolve("classes"));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (FileSystem released = FileSystems.newFileSystem(archive);
                StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<Path> sources = new ArrayList<>();
            sources.add(Path.of("src/test/java", RollingUpdate.class.getName().replace('.', '/') + ".java"));
            for (String module : List.of("etcd-api", "etcd-core", "etcd-transport-jetty")) {
                try (Stream<Path> all = Files.walk(released.getPath(module, "src/main"))) {
                    for (Path file : all.filter(Files::isRegularFile).toList()) {
                        String name = file.toString();
                        if (name.contains("/META-INF/services/")) {
                            Path copy = classes.resolve(name.substring(name.indexOf("META-INF")));
                            Files.createDirectories(copy.getParent());
                            Files.copy(file, copy);
                        } else if (name.endsWith(".java") && !name.endsWith("module-info.java")) {
                            sources.add(file);
                        }
                    }
                }
            }
            List<String> options = List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", libraries());
            assertThat(compiler.getTask(null, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                            .call())
                    .isTrue();
        }
    }

    /** Returns the class path without Pinwheel. */
    private static String libraries() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains("/etcd-"))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
