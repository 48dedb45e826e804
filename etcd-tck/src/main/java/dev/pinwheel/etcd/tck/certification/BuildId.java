package dev.pinwheel.etcd.tck.certification;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinwheel.etcd.spi.TransportFactory;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Identifies the code under test, by the JVM and by the sizes and times of all class files and jars. */
final class BuildId {
    private BuildId() {}

    static String of(TransportFactory factory) {
        Stream<Path> paths = Stream.of("java.class.path", "jdk.module.path")
                .flatMap(property ->
                        Arrays.stream(System.getProperty(property, "").split(File.pathSeparator, -1)))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of);
        // Some launchers load the tests with a class loader of their own.
        Stream<Path> sources = Stream.of(factory.getClass(), BuildId.class).flatMap(BuildId::sourceOf);
        String files = Stream.concat(paths, sources)
                .map(Path::toAbsolutePath)
                .distinct()
                .filter(Files::exists)
                .flatMap(root -> describeFiles(root).stream())
                .sorted()
                .collect(Collectors.joining("\n"));
        return Runtime.version() + " " + UUID.nameUUIDFromBytes(files.getBytes(UTF_8));
    }

    private static Stream<Path> sourceOf(Class<?> type) {
        return Stream.ofNullable(type.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .filter(location -> location != null && location.getProtocol().equals("file"))
                .map(location -> Path.of(URI.create(location.toString().replace(" ", "%20"))));
    }

    private static List<String> describeFiles(Path root) {
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(Path::toFile)
                    .filter(file ->
                            file.getName().endsWith(".class") || file.getName().endsWith(".jar"))
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of(UUID.randomUUID().toString()); // Treat unreadable code as a new build.
        }
    }
}
