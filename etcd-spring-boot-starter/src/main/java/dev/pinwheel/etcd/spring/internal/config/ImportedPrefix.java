package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spring.internal.client.SetupException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.Environment;

/**
 * The keys of one import.
 *
 * @param path the prefix without its last slash
 * @param profiles the active profiles
 */
record ImportedPrefix(String path, boolean isOptional, List<String> profiles) {
    static ImportedPrefix of(ConfigDataLocation location, Environment environment) {
        String prefix = environment
                .resolvePlaceholders(location.getNonPrefixedValue(ImportLocation.SCHEME))
                .strip();
        if (prefix.isEmpty() || prefix.startsWith("//") || prefix.contains("://") || prefix.contains(";")) {
            throw new SetupException(
                    "spring.config.import needs one prefix of keys after \"etcd:\".",
                    "Write for example etcd:config/shop/, with commas between imports. Addresses belong in pinwheel.etcd.endpoints.");
        }
        if (prefix.contains("${")) {
            throw new SetupException(
                    "The import etcd:" + prefix + " has a placeholder without a value.",
                    "Set that property outside of etcd.");
        }
        return new ImportedPrefix(
                prefix.replaceFirst("/$", ""), location.isOptional(), List.of(environment.getActiveProfiles()));
    }

    /** Returns the name of the property source. */
    String name() {
        return ImportLocation.SCHEME + path + "/";
    }

    /** Returns the prefix and those of the profiles. A later one overrides an earlier one. */
    List<String> prefixes() {
        return Stream.concat(Stream.of(path + "/"), profiles.stream().map(profile -> path + "," + profile + "/"))
                .toList();
    }
}
