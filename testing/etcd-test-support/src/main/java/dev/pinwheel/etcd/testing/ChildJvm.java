package dev.pinwheel.etcd.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts a Java program as a {@link ChildProcess}. It uses the test's JDK and, by default, its class path. */
public final class ChildJvm {
    private final List<String> program = new ArrayList<>();
    private final List<String> options = new ArrayList<>();
    private String classPath = System.getProperty("java.class.path");

    private ChildJvm(String main) {
        program.add(main);
    }

    public static ChildJvm of(Class<?> main) {
        return of(main.getName());
    }

    /** Takes the name of a main class, or the path of a source file. */
    public static ChildJvm of(String main) {
        return new ChildJvm(main);
    }

    /** Returns a {@code java} command with no class path. It disables C2, which only slows down short programs. */
    public static ProcessBuilder java(List<String> arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        ProcessBuilder builder = new ProcessBuilder(java.toString(), "-XX:TieredStopAtLevel=1");
        builder.command().addAll(arguments);
        return builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    /** Adds JVM options. Pass {@code -XX:TieredStopAtLevel=4} to enable C2. */
    public ChildJvm options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /** Adds program arguments. */
    public ChildJvm arguments(String... more) {
        program.addAll(List.of(more));
        return this;
    }

    public ChildJvm classPath(String path) {
        classPath = path;
        return this;
    }

    /** Returns the command, for tests that change its environment or read its output through a pipe. */
    public ProcessBuilder command() {
        List<String> arguments = new ArrayList<>(options);
        arguments.addAll(List.of("-cp", classPath));
        arguments.addAll(program);
        return java(arguments);
    }

    public ChildProcess start() {
        return ChildProcess.start(command());
    }

    /** Runs the program as {@link ChildProcess#run} does. */
    public ChildProcess.Output run() {
        return ChildProcess.run(command());
    }
}
