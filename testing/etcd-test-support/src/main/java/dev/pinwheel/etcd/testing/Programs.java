package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Finds the programs that a test needs. It neither installs nor builds one. If a program is missing, the test is
 * skipped; with the system property {@code programs.required=true}, as in CI, the test fails.
 */
public final class Programs {
    /** The start of the reason for a skipped test. {@code bin/test} looks for it in the reports. */
    private static final String MISSING = "Missing program: ";

    private Programs() {}

    /** Returns the path of a program such as {@code dnsmasq}, {@code openssl} or {@code go}. */
    public static String require(String name) {
        return find(name).orElseThrow(() -> missing(name + " (on Debian: apt-get install " + packageOf(name) + ")"));
    }

    /** Returns the path of {@code etcd}, {@code etcdctl} or {@code etcdutl} of a version such as 3.6. */
    public static String require(String name, String version) {
        String command = Project.file("bin/real-etcd").toString();
        return outputOf(require("bash"), command, "--no-install", "--no-build", "--tool", name, version)
                .orElseThrow(() -> missing(name + " " + version + " (bin/real-etcd --tool " + name + " " + version
                        + " gets it, or says what to install)"));
    }

    /** Sends a signal such as {@code STOP} to a process. */
    public static void signal(Process process, String name) {
        if (outputOf(require("sh"), "-c", "kill -" + name + " " + process.pid()).isEmpty()) {
            throw new IllegalStateException("the signal " + name + " did not reach the process " + process.pid());
        }
    }

    /** Looks for a program on the PATH, and in {@code /usr/sbin}, which only root has on its PATH on Debian. */
    static Optional<String> find(String name) {
        String folders = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
        return Stream.of(folders.split(File.pathSeparator))
                .map(folder -> new File(folder, name)) // Path refuses the quotes that the PATH may have on Windows.
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getPath)
                .findFirst();
    }

    /** Returns what a command prints, or nothing if the command fails. */
    static Optional<String> outputOf(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            return process.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RuntimeException missing(String what) {
        return Boolean.getBoolean("programs.required")
                ? new IllegalStateException(MISSING + what)
                : new TestAbortedException(MISSING + what);
    }

    private static String packageOf(String name) {
        return switch (name) {
            case "dnsmasq" -> "dnsmasq-base";
            case "cat", "cp", "mkfifo" -> "coreutils";
            case "sh" -> "dash";
            case "go" -> "golang-go";
            default -> name;
        };
    }
}
