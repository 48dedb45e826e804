package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.kv.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.Environment;

/**
 * The keys of one import.
 *
 * @param name the location, which is also the name of its first property source
 * @param parts where the keys are; a later part overrides an earlier one
 * @param profiles the active profiles, or else the default ones
 */
record ImportedKeys(String name, boolean isOptional, List<Part> parts, List<String> profiles) {
    private static final Pattern ADDRESS_OR_PATTERN = Pattern.compile("^[^/]*:\\d+/|\\*|\\[\\.\\w+]");

    /**
     * A prefix, which ends with a slash, or the key of one file.
     *
     * @param isExpected whether lacking permission to read this part is always reported as a problem
     */
    record Part(String key, boolean isExpected) {
        boolean isPrefix() {
            return key.endsWith("/");
        }

        KeyRange range() {
            return isPrefix() ? KeyRange.prefix(key) : KeyRange.key(key);
        }
    }

    static ImportedKeys of(ConfigDataLocation location, Environment environment) {
        boolean areActive = environment.getActiveProfiles().length > 0;
        List<String> profiles = List.of(areActive ? environment.getActiveProfiles() : environment.getDefaultProfiles());
        String written = location.getNonPrefixedValue(ImportLocation.SCHEME);
        List<String> paths = written.isBlank()
                ? Stream.of("application", environment.getProperty("spring.application.name", "application"))
                        .distinct()
                        .map(name -> "config/" + name)
                        .toList()
                : List.of(resolve(written, environment));
        List<Part> parts = new ArrayList<>();
        boolean isFile = !written.isBlank() && Documents.isDocument(paths.get(0));
        if (isFile) {
            String file = paths.get(0);
            int dot = file.lastIndexOf('.');
            parts.add(new Part(file, false));
            profiles.forEach(profile ->
                    parts.add(new Part(file.substring(0, dot) + "-" + profile + file.substring(dot), false)));
        }
        // Always read the location as a prefix too, because what looks like a file may be a prefix without its trailing
        // slash.
        List<String> stems =
                paths.stream().map(path -> path.replaceFirst("/$", "")).toList();
        for (String stem : stems) {
            parts.add(new Part(stem + "/", !isFile));
            profiles.forEach(profile -> parts.add(new Part(stem + "," + profile + "/", areActive && !isFile)));
        }
        String name = written.isBlank() ? "" : stems.get(0) + (isFile ? "" : "/");
        return new ImportedKeys(ImportLocation.SCHEME + name, location.isOptional(), List.copyOf(parts), profiles);
    }

    private static String resolve(String written, Environment environment) {
        String path = environment.resolvePlaceholders(written).strip();
        if (path.isEmpty() || path.startsWith("//") || path.contains("://") || path.contains(";")) {
            throw new SetupException(
                    "spring.config.import must specify a single key prefix or file after \"etcd:\".",
                    "Use a location such as etcd:config/shop/, and separate multiple imports with commas."
                            + " Server addresses belong in pinwheel.etcd.endpoints.");
        }
        if (path.contains("${")) {
            throw new SetupException(
                    "The import etcd:" + path + " has an unresolved placeholder.",
                    "Set that property outside of etcd.");
        }
        return path;
    }

    /**
     * Returns whether the location looks like a server address, wildcard or extension hint rather than a key prefix.
     */
    boolean looksMistaken() {
        return ADDRESS_OR_PATTERN.matcher(parts.get(0).key()).find();
    }

    boolean hasKeys(Snapshot snapshot) {
        return parts.stream().anyMatch(part -> !snapshot.entriesOf(part).isEmpty());
    }

    /** Returns the parts that the application needs but the etcd user has no permission to read. */
    Stream<Part> denied(Snapshot snapshot) {
        return parts.stream()
                .filter(snapshot.denied()::contains)
                .filter(part -> part.isExpected()
                        || !snapshot.entriesOf(part).isEmpty()
                        || (part.equals(parts.get(0)) && !hasKeys(snapshot)));
    }
}
