package dev.pinwheel.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.migrate.command.MigrateCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTest extends WithCluster {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @Test
    void verify_namesFirstDifferences_andAllAsJson() {
        set("a=secret");
        follow(plan).close();
        assertThat(run("--from /app --verify")).isZero();
        set("a=secret2", "b\n\"=1");
        setMany(10, "d");

        assertThat(run("--from app/ --verify")).isOne();
        assertThat(output())
                .contains("12 differences\nmissing in v3: 11\n  /app/b\\x0a\"\n", "different in v3: 1\n  /app/a\n")
                .doesNotContain("/app/d/9", "secret");
        assertThat(run("--from=/app --verify --json")).isOne();
        assertThat(output()).hasLineCount(1).contains("\"equal\":false", "\"missing\":[\"/app/b\\n\\\"\",", "/app/d/9");
        assertThat(run("--from /app --delete-source")).isOne();
        assertThat(output()).contains("written after --verify: 12");
        assertThat(run("--from /app --json")).isEqualTo(3);
        assertThat(output()).contains("{\"event\":\"error\"", "is finished");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--verify | option --from is missing",
                "--from --verify | option --from has no value",
                "--from /a --from /b | given twice",
                "--from /a/.. | give one such as /app",
                "--from /a --verify --delete-source | not both",
                "--from /a --overwrite=false | takes no value",
                "--from /a --to-prefix x | ends with a slash",
                "--from /a --to-prefix pinwheel/ | does not overlap",
                "--from /a --hidden /b/_x | such as /a/_x",
                "--from /a --timeout 0 | from 1 to 9999",
                "--from /a --password=secret | there is no option --password",
                "--from /a --user root secret | argument 7 is not an option",
                "--from /a --user root:secret | --user has a colon",
                "--from /a --to-user root --to-password-file secret | cannot be read",
                "--from /a --to-endpoints http://root:secret@MEMBER | credentials"
            })
    void mistake_isNamedWithoutSecrets(String options, String reason) {
        assertThat(run(options.replace("MEMBER", etcd.endpoints().get(0).getAuthority())))
                .isEqualTo(2);
        assertThat(output()).contains(reason).doesNotContain("secret");
    }

    @Test
    void help_isThatOfTheScript() {
        assertThat(run("--help")).isZero();
        assertThat(Path.of("../bin/migrate-v2"))
                .content()
                .contains("bash\n" + output().replaceAll("(?m)^", "# ") + "set ");
    }

    private int run(String options) {
        printed.reset();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        return MigrateCommand.run(
                List.of(("--endpoints " + etcd.endpoints().get(0) + " " + options).split(" ", -1)), stream, stream);
    }

    private String output() {
        return printed.toString(UTF_8);
    }
}
