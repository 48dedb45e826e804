package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that a test owns. Every wait has a timeout, and every failure includes the process's output. */
public record ChildProcess(Process process, Path stdoutFile, Path stderrFile) implements AutoCloseable {
    /** Only detects hangs. It is shorter than the default timeout of a test. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(170);

    /** What a process has printed. */
    public record Output(String stdout, String stderr) {
        public String all() {
            return stdout + stderr;
        }
    }

    /** Starts the command. Its output goes to files, because a full pipe would block it. */
    public static ChildProcess start(ProcessBuilder command) {
        try {
            Path stdout = temporaryFile();
            Path stderr = temporaryFile();
            command.redirectOutput(stdout.toFile()).redirectError(stderr.toFile());
            return new ChildProcess(command.start(), stdout, stderr);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the command, and fails unless it exits with status 0 within the default timeout. */
    public static Output run(ProcessBuilder command) {
        return start(command).awaitExit(0, DEFAULT_TIMEOUT);
    }

    /** Fails unless the process exits in time with this status. Always destroys the process. */
    public Output awaitExit(int status, Duration timeout) {
        assertEquals(status, awaitExit(timeout), () -> withOutput("wrong exit status"));
        return output();
    }

    /** Returns the exit status, or fails if the process doesn't exit in time. Always destroys the process. */
    public int awaitExit(Duration timeout) {
        try {
            boolean hasExited = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            assertTrue(hasExited, () -> withOutput("still running after " + timeout.toSeconds() + " s"));
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(withOutput("interrupted"), e);
        } finally {
            close();
        }
    }

    /** Waits for the first line of standard output, checks its prefix, and returns the rest of the line. */
    public String awaitFirstLine(String prefix) {
        await().atMost(DEFAULT_TIMEOUT)
                .untilAsserted(() -> assertTrue(
                        !process.isAlive() || read(stdoutFile).contains("\n"), () -> withOutput("no complete line")));
        String line = read(stdoutFile).lines().findFirst().orElse("");
        assertTrue(line.startsWith(prefix), () -> withOutput("the first line must start with \"" + prefix + '"'));
        return line.substring(prefix.length());
    }

    /** Returns the output so far. */
    public Output output() {
        return new Output(read(stdoutFile), read(stderrFile));
    }

    /** Kills the process and its descendants. Waits for its exit, because Windows cannot delete open files. */
    @Override
    public void close() {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private String withOutput(String problem) {
        return problem + "; the child process printed:\n" + output().all();
    }

    private static Path temporaryFile() throws IOException {
        Path file = Files.createTempFile("child-process", ".log");
        file.toFile().deleteOnExit();
        return file;
    }

    private static String read(Path file) {
        try {
            // Files.readString would throw on a character that is only partly written.
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
