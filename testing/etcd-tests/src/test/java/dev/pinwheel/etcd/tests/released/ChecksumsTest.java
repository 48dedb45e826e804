package dev.pinwheel.etcd.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.testing.Project;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Without checksums, a rename in all files of the project would change the released files along with the code. A path
 * in {@code SHA256SUMS} begins with the name of its module, wherever that module is.
 */
class ChecksumsTest {
    private static final String RELEASED = "src/test/resources/released";
    private static final String SUMS = "etcd-tests/" + RELEASED + "/SHA256SUMS";

    @Test
    void releasedFiles_areUnchanged() throws IOException, NoSuchAlgorithmException {
        for (Map.Entry<String, String> sum : recordedSums().entrySet()) {
            assertThat(sumOf(resolve(sum.getKey())))
                    .as("%s has changed, which only a release may do; restore it, and keep the old names", sum.getKey())
                    .isEqualTo(sum.getValue());
        }
    }

    @Test
    void everyReleasedFile_hasAChecksum() throws IOException {
        Map<String, String> sums = recordedSums();
        List<String> files = modulesIn(Project.ROOT.toFile())
                .flatMap(module -> filesIn(new File(module, RELEASED), module.getName() + "/" + RELEASED))
                .toList();

        assertThat(files).contains(SUMS);
        assertThat(files)
                .filteredOn(file -> !sums.containsKey(file) && !file.equals(SUMS))
                .as("files without a checksum; see docs/internals/releasing.md")
                .isEmpty();
    }

    private static Map<String, String> recordedSums() throws IOException {
        return Files.readAllLines(resolve(SUMS)).stream()
                .map(line -> line.split(" +", 2))
                .collect(Collectors.toMap(sumAndFile -> sumAndFile[1], sumAndFile -> sumAndFile[0]));
    }

    private static Path resolve(String path) {
        String[] moduleAndRest = path.split("/", 2);
        return Project.module(moduleAndRest[0]).resolve(moduleAndRest[1]);
    }

    /** Ignores the line ends of a text, which git may convert. */
    private static String sumOf(Path file) throws IOException, NoSuchAlgorithmException {
        byte[] content = file.toString().matches(".*\\.(jar|db)")
                ? Files.readAllBytes(file)
                : Files.readString(file).replace("\r\n", "\n").getBytes(UTF_8);
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }

    /** Returns the folders at any depth that have a pom, except for copies that a build has made. */
    private static Stream<File> modulesIn(File folder) {
        Stream<File> nested = childrenOf(folder)
                .filter(child -> child.isDirectory() && !child.getName().matches("\\..*|src|target"))
                .flatMap(ChecksumsTest::modulesIn);
        return new File(folder, "pom.xml").exists() ? Stream.concat(Stream.of(folder), nested) : nested;
    }

    private static Stream<String> filesIn(File folder, String path) {
        return childrenOf(folder).filter(child -> !child.isHidden()).flatMap(child -> {
            String childPath = path + "/" + child.getName();
            return child.isDirectory() ? filesIn(child, childPath) : Stream.of(childPath);
        });
    }

    private static Stream<File> childrenOf(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }
}
