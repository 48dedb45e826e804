package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.spi.support.StackVersions;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a client of another version, whose package {@code provider} may differ.
 *
 * <p>The versions come from Maven's descriptors in the jars. Unlike the manifests, they are still there in a shaded
 * jar. An unknown version passes, as in an IDE or a native image.
 */
final class VersionCheck {
    private static final Optional<String> MISMATCH = versionOf("etcd-recipes").flatMap(VersionCheck::findMismatch);

    private VersionCheck() {}

    static void requireMatchingClient() {
        if (MISMATCH.isPresent()) {
            throw new IllegalStateException(MISMATCH.get());
        }
    }

    private static Optional<String> findMismatch(String own) {
        return Stream.of("etcd-api", "etcd-core")
                .flatMap(artifact -> versionOf(artifact).filter(version -> !version.equals(own)).stream()
                        .map(version -> artifact + " " + version))
                .findFirst()
                .map(other -> "etcd-recipes " + own + " needs a client of the same version, but found " + other
                        + "; import the BOM dev.pinwheel.etcd:etcd-bom, and declare Pinwheel's artifacts without"
                        + " versions");
    }

    private static Optional<String> versionOf(String artifact) {
        return StackVersions.find("dev.pinwheel.etcd:" + artifact, VersionCheck.class.getClassLoader());
    }
}
