package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.spi.support.StackVersions;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Rejects a client with a different version, because the {@code provider} package may change between versions.
 *
 * <p>The versions come from the Maven descriptors in the jars, which survive shading, unlike manifests. The check
 * passes if a version is unknown, as in an IDE or a native image.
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
