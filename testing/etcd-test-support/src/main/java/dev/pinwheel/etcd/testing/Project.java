package dev.pinwheel.etcd.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates files in the repository, regardless of which module's directory a test runs in. */
public final class Project {
    public static final Path ROOT = findRoot();

    /** The protobuf descriptors for etcd's v3 API. The README next to the file lists their sources. */
    public static final Path PROTOSET = file("testing/etcd-test-support/protoset/etcd-v3.protoset");

    private Project() {}

    /** Resolves a path such as {@code docs/start/embedded.md} against the repository root. */
    public static Path file(String path) {
        return ROOT.resolve(path);
    }

    /** Returns the folder of a module, such as {@code etcd-migrate}. */
    public static Path module(String artifact) {
        return Stream.of(ROOT, ROOT.resolve("extensions"), ROOT.resolve("testing"))
                .map(parent -> parent.resolve(artifact))
                .filter(folder -> Files.exists(folder.resolve("pom.xml")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no module " + artifact + " in " + ROOT));
    }

    /** Returns the project version from the root POM. */
    public static String version() throws IOException {
        return Files.readString(file("pom.xml")).split("</?version>", 3)[1];
    }

    /**
     * Returns the scripts in {@code bin}. They are recognized by their shebang line, because Windows has no executable
     * bit.
     */
    public static List<Path> commands() {
        try (Stream<Path> files = Files.list(file("bin"))) {
            return files.filter(Files::isRegularFile).filter(Project::isScript).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isScript(Path file) {
        try {
            // ISO 8859-1 can decode any file, including binary ones such as .DS_Store.
            return Files.readString(file, ISO_8859_1).startsWith("#!");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path findRoot() {
        Path start = Path.of("").toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("bin/toolchain.sh"))) {
                return folder;
            }
        }
        throw new IllegalStateException(start + " is outside the project; run the test in the folder of its module");
    }
}
