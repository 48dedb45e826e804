package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a move of a module could break without failing the build. */
class LayoutTest {
    /** Matches a path below {@code $root}, up to the folder of build results or to the first variable or wildcard. */
    private static final Pattern PATH_IN_COMMAND = Pattern.compile("\\$root\"?/((?:(?!target\\b)[\\w.-]+/)+)");

    @Test
    void foldersThatCommandsName_exist() throws IOException {
        List<Path> folders = new ArrayList<>();
        for (Path command : CommandsTest.commands()) {
            PATH_IN_COMMAND
                    .matcher(Files.readString(command))
                    .results()
                    .forEach(path -> folders.add(Project.file(path.group(1))));
        }

        assertThat(folders)
                .contains(Project.module("etcd-migrate"))
                .allSatisfy(folder -> assertThat(folder).isDirectory());
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-api", "etcd-recipes"})
    void moduleAtAnyDepth_hasTheLicence(String artifact) {
        assertThat(Project.module(artifact).resolve("target/classes/META-INF/LICENSE"))
                .hasSameBinaryContentAs(Project.file("LICENSE"));
    }
}
