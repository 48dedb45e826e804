package dev.pinwheel.etcd.tests.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A process whose output goes to a file. */
record Program(Process process, Path log) implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);

    static Program start(Path dir, List<String> command) throws IOException {
        Path log = Files.createTempFile(dir, "output", ".log");
        return new Program(
                Programs.withoutEtcdVariables(new ProcessBuilder(command))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                log);
    }

    /** Starts the jar behind {@code bin/migrate-v2}, which Maven builds in the package phase. */
    static Program migrate(Path dir, List<String> options, String... more) throws IOException {
        return migrate(dir, List.of("-Xmx128m"), options, more);
    }

    /** Starts the migration with the optimizing JIT compiler disabled, which is faster for short runs. */
    static Program migrateFewKeys(Path dir, List<String> options, String... more) throws IOException {
        return migrate(dir, List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"), options, more);
    }

    private static Program migrate(Path dir, List<String> ofJvm, List<String> options, String... more)
            throws IOException {
        Path jar = Project.module("etcd-migrate").resolve("target/etcd-migrate-" + Project.version() + "-all.jar");
        if (!Files.exists(jar)) {
            throw new IllegalStateException("etcd-migrate has no jar; run mvn verify, not mvn test");
        }
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ofJvm);
        command.addAll(List.of("-jar", jar.toString()));
        command.addAll(options);
        command.addAll(List.of(more));
        return start(dir, command);
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    void awaitOutput(String pattern) throws IOException {
        Predicate<String> isFound = Pattern.compile(pattern, Pattern.DOTALL).asPredicate();
        String seen = Awaitility.await().atMost(LIMIT).until(this::output, isFound.or(_ -> !process.isAlive()));
        assertThat(isFound.test(seen) ? seen : output()).containsPattern(pattern);
    }

    /** Waits for the process to exit, checks its exit status, and returns its output. */
    String expect(int status) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor()).as(output()).isEqualTo(status);
            return output();
        } catch (InterruptedException timeout) {
            timeout.addSuppressed(new AssertionError("the program still runs, after this output:\n" + output()));
            throw timeout;
        } finally {
            close();
        }
    }

    /** Waits until the migration has caught up, and then stops it with SIGTERM, as an operator would. */
    String stopWhenCaughtUp() throws IOException, InterruptedException {
        try {
            awaitCaughtUp();
        } finally {
            process.destroy();
        }
        return expect(0);
    }

    void awaitCaughtUp() throws IOException {
        awaitOutput("following: [^\n]* 0 changes behind, 0 keys/s\\R\\z");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
