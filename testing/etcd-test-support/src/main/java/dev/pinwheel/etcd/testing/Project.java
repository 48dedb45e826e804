package dev.pinwheel.etcd.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The files of the project, for tests that run in the folder of any module. */
public final class Project {
    /** The project's top folder. */
    public static final Path ROOT = findRoot();

    private Project() {}

    /** Returns a file or folder by its path from the top, such as {@code docs/start/embedded.md}. */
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
