package dev.pinwheel.etcd.spi.support;

import static java.util.stream.Collectors.joining;

import dev.pinwheel.etcd.spi.ServerText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks an HTTP stack's version. The application's build chooses the version, which may not be one that the adapter
 * supports.
 *
 * <p>Adapters call this in {@link dev.pinwheel.etcd.spi.TransportFactory#create}. Otherwise a wrong version is only
 * noticed when a method is missing, perhaps in the middle of a call.
 */
public final class StackVersions {
    private static final String ALLOW_UNTESTED = "pinwheel.allowUntestedVersions";

    /** The properties with which Spring Boot's parent POM sets the versions of these groups. */
    private static final Map<String, String> SPRING_PROPERTIES = Map.of(
            "org.eclipse.jetty", "jetty.version",
            "org.eclipse.jetty.http2", "jetty.version",
            "org.apache.httpcomponents.client5", "httpclient5.version",
            "org.apache.httpcomponents.core5", "httpcore5.version");

    private StackVersions() {}

    /**
     * Returns the version of an artifact on the class path, or empty if it cannot be determined. Reads the
     * {@code pom.properties} file that Maven puts in a jar. Prefers the artifact's own jar, because jars with a shaded
     * copy also contain that file.
     *
     * @param artifact its coordinates without the version, such as "org.eclipse.jetty:jetty-client"
     * @param loader loads its classes
     */
    public static Optional<String> find(String artifact, ClassLoader loader) {
        String description = "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties";
        String name = artifact.substring(artifact.indexOf(':') + 1);
        Set<String> versions = new HashSet<>();
        try {
            for (URL found : Collections.list(loader.getResources(description))) {
                Optional<String> version = versionIn(found);
                if (version.isPresent() && found.getPath().contains(name + "-" + version.get() + ".jar")) {
                    return version;
                }
                version.ifPresent(versions::add);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
        return versions.size() == 1 ? versions.stream().findFirst() : Optional.empty();
    }

    private static Optional<String> versionIn(URL description) throws IOException {
        URLConnection connection = description.openConnection();
        connection.setUseCaches(false); // The cache would keep the jar open.
        try (InputStream file = connection.getInputStream()) {
            Properties properties = new Properties();
            properties.load(file);
            return Optional.ofNullable(properties.getProperty("version"));
        }
    }

    /**
     * Checks that a version is within a range. Only as many components as a bound has are compared, so 12.1.14 is not
     * newer than 12.1.
     *
     * <p>A newer version is accepted with a warning if the {@code pinwheel.allowUntestedVersions} system property names
     * it, as in {@code httpclient5:5.8,httpcore5:5.6}. An entry includes its later patch releases, but a version with a
     * qualifier, such as 5.8-alpha1, must be named exactly. A library's name is its artifact ID up to the first hyphen,
     * so {@code jetty:12.2.0} covers all of Jetty's artifacts. An older version is never accepted.
     *
     * @param artifact its coordinates without the version, which the application has to change
     * @param version the version on the class path
     * @param user the component that requires the artifact, for the error message, such as "this transport"
     * @param oldest the oldest supported version
     * @param newest the newest supported version
     * @throws IllegalStateException if the version is not supported, or the system property is malformed
     */
    public static void require(String artifact, String version, String user, String oldest, String newest) {
        List<String> allowed = allowedVersions();
        String needed = oldest.equals(newest)
                ? newest
                : oldest + (oldest.startsWith(newest + ".") ? " or a later " : " to ") + newest;
        if (compare(version, oldest) < 0) {
            String property = SPRING_PROPERTIES.get(artifact.substring(0, artifact.indexOf(':')));
            throw new IllegalStateException(artifact + " " + version + " is on the class path, but " + user + " needs "
                    + needed + ". Use another transport, or set the version in your build's dependency management"
                    + (property == null ? "" : ". With Spring Boot's parent POM, set the " + property + " property"));
        }
        if (compare(version, newest) > 0) {
            requireAllowed(artifact, version, needed, allowed);
        }
    }

    private static void requireAllowed(String artifact, String version, String tested, List<String> allowed) {
        String problem = artifact + " " + version + " is newer than the versions that this transport was tested with ("
                + tested + ")";
        String library = artifact.substring(artifact.indexOf(':') + 1).replaceFirst("-.*", "");
        String entry = library + ":" + version;
        boolean isAllowed = allowed.stream()
                .filter(listed -> listed.startsWith(library + ":"))
                .anyMatch(listed -> includes(listed.substring(library.length() + 1), version));
        if (!isAllowed) {
            String value = Stream.concat(allowed.stream(), Stream.of(entry)).collect(joining(","));
            throw new IllegalStateException(problem + ". Update Pinwheel, use transport(\"jdk\") for the v3 API,"
                    + " or run the TCK with this version and set -D" + ALLOW_UNTESTED + "=" + value);
        }
        System.getLogger("dev.pinwheel.etcd")
                .log(System.Logger.Level.WARNING, problem + "; using it because " + ALLOW_UNTESTED + " allows it");
    }

    /** Returns whether {@code version} is the listed version, or one of its later patch releases. */
    private static boolean includes(String listed, String version) {
        boolean isRelease = version.matches("[\\d.]+");
        boolean hasSameMinor = part(version, 0) == part(listed, 0) && part(version, 1) == part(listed, 1);
        return version.equals(listed) || (isRelease && hasSameMinor && part(version, 2) >= part(listed, 2));
    }

    private static List<String> allowedVersions() {
        List<String> entries = Stream.of(System.getProperty(ALLOW_UNTESTED, "").split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
        for (String entry : entries) {
            if (!entry.matches("[\\w.]+:\\d[\\w.+-]*")) {
                throw new IllegalStateException("system property " + ALLOW_UNTESTED + " has an invalid entry: \""
                        + ServerText.printable(entry) + "\". List libraries with their exact versions,"
                        + " as in jetty:12.2.0 or httpclient5:5.8,httpcore5:5.6");
            }
        }
        return entries;
    }

    /** Compares two versions, ignoring any components of {@code version} beyond those in {@code limit}. */
    private static int compare(String version, String limit) {
        String[] limits = limit.split("[.]", -1);
        int result = 0;
        for (int i = 0; i < limits.length && result == 0; i++) {
            result = Integer.compare(part(version, i), number(limits[i]));
        }
        return result;
    }

    /** Returns a version's component, or 0 if it is missing or not a number. */
    private static int part(String version, int index) {
        String[] parts = version.split("[.-]", -1);
        return index < parts.length ? number(parts[index]) : 0;
    }

    private static int number(String part) {
        return part.matches("\\d{1,9}") ? Integer.parseInt(part) : 0;
    }
}
