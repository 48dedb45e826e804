package dev.pinwheel.etcd.tests.launch;

import static dev.pinwheel.etcd.tests.launch.CommandsTest.script;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.tests.launch.CommandsTest.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/test} with a fake Maven, to check that a run passes only if every module's tests have passed. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the commands are scripts for Unix")
class TestScriptTest {
    private static final String SCHEDULED = "[INFO] Scheduled the tests of module\n";
    private static final String PASSED = "[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0\n";
    private static final String FAILED = "[ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0\n";
    private static final String FINISHED = "[INFO] Finished testing module\n";

    @TempDir
    private Path project;

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void allTestsPass_succeeds(String lineEnd) throws Exception {
        Run run = run(0, (SCHEDULED + PASSED + FINISHED).replace("\n", lineEnd), "");

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output()).endsWith("2 passed, 0 failed, 0 skipped\n");
        assertThat(project.resolve("calls")).content().contains("surefire:test");
    }

    @ParameterizedTest
    @ValueSource(strings = {SCHEDULED + FAILED + FINISHED, SCHEDULED + PASSED, PASSED + FINISHED})
    void failedUnfinishedOrUnscheduledModule_fails(String log) throws Exception {
        Run run = run(0, log, "");

        assertThat(run.output()).contains("tests: FAILED");
        assertThat(run.status()).isOne();
    }

    @Test
    void moduleWithTestsButNoReports_fails() throws Exception {
        Path sources = Files.createDirectories(project.resolve("module/src/test/java"));
        Files.writeString(sources.resolve("SomeTest.java"), "class SomeTest {}");

        Run run = run(0, SCHEDULED + FINISHED, "");

        assertThat(run.output()).contains("The tests of module have not run.");
        assertThat(run.status()).isOne();
    }

    @Test
    void buildFails_testsTheOtherModulesAndFails() throws Exception {
        Run run = run(1, PASSED, "");

        assertThat(run.output()).endsWith("2 passed, 0 failed, 0 skipped\n");
        assertThat(run.status()).isOne();
    }

    @Test
    void realTimeTestsIncluded_keepsTheBuildOrder() throws Exception {
        Run run = run(0, PASSED, "-DexcludedGroups=full");

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(project.resolve("calls")).content().contains("verify").doesNotContain("surefire:test");
    }

    private Run run(int buildStatus, String testLog, String options) throws IOException, InterruptedException {
        Path bin = Files.createDirectory(project.resolve("bin"));
        Files.copy(Project.file("bin/test"), bin.resolve("test"));
        Files.copy(Project.file("bin/toolchain.sh"), bin.resolve("toolchain.sh"));
        Files.createDirectories(project.resolve(".mvn/independent-tests"));
        Files.createDirectories(project.resolve("module/src/test/java"));
        Files.createFile(project.resolve("module/pom.xml"));
        // Debian's Maven ends its output with a color reset and no line break.
        Files.writeString(project.resolve("log"), testLog + "\033[0m");
        script(bin.resolve("javac"), "echo javac 17.0.1");
        script(bin.resolve("mvn"), """
                echo "$*" >>calls
                [[ $* != *-DskipTests* ]] || exit %d
                cat log
                """.formatted(buildStatus));
        Path command = script(project.resolve("command"), """
                cd "$(dirname "$0")"
                unset PINWHEEL_COMPILE MAVEN_ARGS
                JAVA_HOME=$PWD PATH=$PWD/bin:$PATH bash bin/test %s
                """.formatted(options));
        return CommandsTest.run(command.toString());
    }
}
