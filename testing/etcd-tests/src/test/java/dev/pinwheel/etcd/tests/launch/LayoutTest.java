package dev.pinwheel.etcd.tests.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks paths and resources that could break unnoticed when a module is moved. */
class LayoutTest {
    private static final String META_INF = "src/main/resources/META-INF/";
    /**
     * Matches a directory under {@code $root} in a script. The match stops before {@code target}, a variable or a
     * wildcard.
     */
    private static final Pattern PATH_IN_COMMAND = Pattern.compile("\\$root\"?/((?:(?!target\\b)[\\w.-]+/)+)");

    @Test
    void foldersThatCommandsName_exist() throws IOException {
        List<Path> folders = new ArrayList<>();
        for (Path command : Project.commands()) {
            PATH_IN_COMMAND
                    .matcher(Files.readString(command))
                    .results()
                    .forEach(path -> folders.add(Project.file(path.group(1))));
        }

        assertThat(folders)
                .contains(Project.module("etcd-migrate"))
                .allSatisfy(folder -> assertThat(folder).isDirectory());
    }

    /** Services need explicit metadata, because Quarkus disables GraalVM's automatic service registration. */
    @ParameterizedTest
    @MethodSource("serviceFiles")
    void service_hasMetadataForNativeImages(Path service) throws IOException {
        Path module = service.resolve("../../../../../..").normalize();
        Path metadata = module.resolve(META_INF + "native-image/dev.pinwheel.etcd/" + module.getFileName());

        assertThat(metadata.resolve("resource-config.json"))
                .content()
                .contains("\\\\QMETA-INF/services/" + service.getFileName() + "\\\\E");
        assertThat(Files.readAllLines(service))
                .isNotEmpty()
                .allSatisfy(type -> assertThat(metadata.resolve("reflect-config.json"))
                        .content()
                        .contains("\"" + type + "\", \"methods\": [{ \"name\": \"<init>\", \"parameterTypes\": [] }]"));
    }

    static List<Path> serviceFiles() throws IOException {
        List<Path> services = new ArrayList<>();
        for (Path module : Stream.concat(filesIn(Project.ROOT).stream(), filesIn(Project.file("extensions")).stream())
                .toList()) {
            services.addAll(filesIn(module.resolve(META_INF + "services")));
        }
        return services;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-api", "etcd-recipes"})
    void moduleAtAnyDepth_hasTheLicence(String artifact) {
        assertThat(Project.module(artifact).resolve("target/classes/META-INF/LICENSE"))
                .hasSameBinaryContentAs(Project.file("LICENSE"));
    }
}
