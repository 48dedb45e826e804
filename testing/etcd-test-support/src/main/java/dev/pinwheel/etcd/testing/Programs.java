package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Locates the external programs that tests need, without installing or building them. If a program is missing, the test
 * is skipped. CI sets {@code -Dprograms.required=true}, which fails the test instead.
 */
public final class Programs {
    /** The prefix of the skip message. {@code bin/test} searches the test reports for it. */
    private static final String MISSING = "Missing program: ";

    private Programs() {}

    /** Returns the path of a program such as {@code dnsmasq}, {@code openssl} or {@code go}. */
    public static String require(String name) {
        return find(name).orElseThrow(() -> missing(name + " (on Debian: apt-get install " + packageOf(name) + ")"));
    }

    /** Returns the path to {@code etcd}, {@code etcdctl} or {@code etcdutl} for the given version, such as 3.6. */
    public static String require(String name, String version) {
        String command = Project.file("bin/real-etcd").toString();
        return outputOf(require("bash"), command, "--no-install", "--no-build", "--tool", name, version)
                .orElseThrow(() -> missing(name + " " + version + " (bin/real-etcd --tool " + name + " " + version
                        + " gets it, or says what to install)"));
    }

    /**
     * Prepares a command that starts etcd or one of its tools. Removes variables such as {@code ETCD_NAME} and
     * {@code ETCDCTL_ENDPOINTS}, which are meant for the user's own cluster and conflict with our options.
     */
    public static ProcessBuilder withoutEtcdVariables(ProcessBuilder command) {
        command.environment().keySet().removeIf(name -> name.matches("ETCD(CTL|UTL)?_.*"));
        return command;
    }

    /** Sends a signal such as {@code STOP} to a process. */
    public static void signal(Process process, String name) {
        if (outputOf(require("sh"), "-c", "kill -" + name + " " + process.pid()).isEmpty()) {
            throw new IllegalStateException("the signal " + name + " did not reach the process " + process.pid());
        }
    }

    /** Searches the PATH and {@code /usr/sbin}, which Debian omits from the PATH of non-root users. */
    static Optional<String> find(String name) {
        String folders = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
        return Stream.of(folders.split(File.pathSeparator))
                // Use File, because Path rejects the quotes that PATH entries can contain on Windows.
                .map(folder -> new File(folder, name))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::getPath)
                .findFirst();
    }

    /** Returns the command's standard output, or an empty Optional if the command fails. */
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
