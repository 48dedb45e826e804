package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.core.env.Environment;

/** Tests an import that is declared both with and without {@code optional:}. */
@Tag("slow")
class RepeatedImportTest extends ApplicationFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # default document           | prod document | prod file          | argument           | profile | required
            optional:etcd:app/           | ''            | etcd:app/          | ''                 | prod    | true
            optional:etcd:app/           | etcd:app/     | ''                 | ''                 | prod    | true
            optional:etcd:app/           | etcd:app/     | etcd:app/          | ''                 | dev     | false
            optional:etcd:${folder}/     | ''            | etcd:${folder}/    | ''                 | prod    | true
            optional:etcd:app/           | etcd:app/     | optional:etcd:app/ | ''                 | prod    | false
            etcd:app/                    | ''            | optional:etcd:app/ | ''                 | prod    | false
            etcd:app/                    | ''            | optional:etcd:app  | ''                 | prod    | false
            etcd:app/                    | ''            | optional:etcd:b/   | ''                 | prod    | true
            etcd:app/                    | ''            | etcd:app/          | optional:etcd:app/ | prod    | false
            optional:etcd:app/,etcd:app/ | ''            | ''                 | ''                 | prod    | true
            """)
    void highestPrecedence_decidesWhetherItIsRequired(
            String base,
            String document,
            String file,
            String argument,
            String profile,
            boolean isRequired,
            @TempDir Path dir,
            CapturedOutput output)
            throws IOException {
        String imports = "spring.config.import=";
        Files.write(
                dir.resolve("application.properties"),
                List.of(imports + base, "#---", "spring.config.activate.on-profile=prod", imports + document));
        Files.write(dir.resolve("application-prod.properties"), List.of(imports + file, "folder=app"));
        String[] arguments = {
            "spring.config.location=" + dir.toUri(), "spring.profiles.active=" + profile, imports + argument
        };
        member.kill();

        if (isRequired) {
            assertStartFails(output, List.of("Failed to read"), arguments);
        } else {
            start(arguments);
            assertThat(output).contains("starting without the optional configuration");
        }
    }

    @Test
    void repeatedInAProfileFile_doesNotOverrideThatFile(@TempDir Path dir) throws IOException {
        etcd.kv().put("app/application.yml", "{a: etcd, b: etcd}");
        Files.write(dir.resolve("application.properties"), List.of(OPTIONAL_IMPORT, "a=base"));
        Files.write(dir.resolve("application-prod.properties"), List.of(IMPORT, "b=prod"));

        Environment environment = start("spring.config.location=" + dir.toUri(), "spring.profiles.active=prod")
                .getEnvironment();

        assertThat(environment.resolvePlaceholders("${a} ${b}")).isEqualTo("etcd prod");
    }
}
