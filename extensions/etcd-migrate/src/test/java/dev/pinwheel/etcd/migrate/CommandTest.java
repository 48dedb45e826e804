package dev.pinwheel.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Programs;
import dev.pinwheel.etcd.testing.Project;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTest extends WithCluster {
    private String output = "";

    @Test
    @Tag("slow")
    void verify_namesFirstDifferences_andAllAsJson() {
        set("a=secret");
        follow(plan).close();
        assertThat(status("--from /app --verify")).isZero();
        set("a=secret2", "b\n\"=1");
        setMany(10, "d");

        assertThat(status("--from app/ --verify")).isOne();
        assertThat(output)
                .contains("12 differences\nmissing in v3: 11\n  /app/b\\x0a\"\n", "different in v3: 1\n  /app/a\n")
                .doesNotContain("/app/d/9", "secret");
        assertThat(status("--from=/app --verify --json")).isOne();
        assertThat(output).hasLineCount(1).contains("\"equal\":false", "\"missing\":[\"/app/b\\n\\\"\",", "/app/d/9");
        assertThat(status("--from /app --delete-source")).isOne();
        assertThat(output).contains("written after --verify: 12");
        assertThat(status("--from /app --json")).isEqualTo(3);
        assertThat(output).contains("{\"event\":\"error\"", "is finished");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--verify | option --from is required",
                "--from --verify | option --from requires a value",
                "--from /a --from /b | specified more than once",
                "--from /a/.. | Use a path such as /app",
                "--from /a --verify --delete-source | not both",
                "--from /a --ttl --skip-ttl | either --ttl or --skip-ttl",
                "--from /a --overwrite=false | does not take a value",
                "--from /a --to-prefix x | must end with a slash",
                "--from /a --to-prefix pinwheel/ | must not overlap",
                "--from /a --hidden /b/_x | such as /a/_x",
                "--from /a --to-prefix /z\uFFFD\uFFFDrich/ | could not decode the value of --to-prefix",
                "--from /a --hidden=/a/_secret\uFFFD | LC_ALL",
                "--from /a --timeout 0 | from 1 to 9999",
                "--from /a --password=secret | unknown option --password",
                "--from /a --user root secret | argument 7 is not an option",
                "--from /a --user root:secret | --user must not contain a colon",
                "--from /a --to-user root --to-password-file secret | cannot read the file",
                "--from /a --to-endpoints http://root:secret@MEMBER | --to-user"
            })
    @Tag("slow")
    void mistake_isNamedWithoutSecrets(String options, String reason) {
        assertThat(status(options.replace("MEMBER", etcd.endpoints().get(0).getAuthority())))
                .isEqualTo(2);
        assertThat(output).contains(reason).doesNotContain("secret");
    }

    @Test
    void help_isThatOfTheScript() {
        assertThat(status("--help")).isZero();
        assertThat(Project.file("bin/migrate-v2"))
                .content()
                .contains("bash\n" + output.replaceAll("(?m)^", "# ") + "set ");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the command is a script for Unix")
    void script_withoutJdk_endsAsFailed(@TempDir Path noJdk) throws Exception {
        ProcessBuilder script = new ProcessBuilder(
                Programs.require("bash"), Project.file("bin/migrate-v2").toString(), "--no-install", "--verify");
        script.environment().put("JAVA_HOME", noJdk.toString());

        Process process = script.redirectErrorStream(true).start();

        assertThat(process.getInputStream()).asString(UTF_8).contains("a JDK, 25 or later");
        assertThat(process.waitFor()).isEqualTo(3);
    }

    private int status(String options) {
        Command command = run(options.split(" ", -1));
        output = command.output();
        return command.status();
    }
}
