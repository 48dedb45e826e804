package dev.pinwheel.etcd.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the configuration guide has a table row for every v2 and v3 builder option. */
class ConfigurationPageTest {
    private static final String PAGE = "docs/start/configuration.md";

    /** Matches a row with an option, its default, and the reason to change it. */
    private static final Pattern OPTION = Pattern.compile("(?m)^\\| `(\\w+)\\(…?\\)` \\| [^|]+ \\| [^|]+ \\|$");

    @Test
    void everyMethodOfTheBuilder_hasOneRow() throws IOException {
        List<String> options = Stream.of(EtcdClient.Builder.class, EtcdV2Client.Builder.class)
                .flatMap(builder -> Arrays.stream(builder.getMethods()))
                .map(Method::getName)
                .filter(name -> !name.equals("build"))
                .distinct()
                .toList();

        List<String> rows = OPTION.matcher(Files.readString(Project.file(PAGE)))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(rows)
                .as(
                        "%s needs one row for each method of the builder: | `name(…)` | default | when to change it |",
                        PAGE)
                .containsExactlyInAnyOrderElementsOf(options);
    }
}
