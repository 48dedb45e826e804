package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry whose value is a whole file. Within each folder, files named {@code application} follow Boot's profile and
 * precedence rules.
 */
record StoredFile(String key, KeyValue entry) {
    private static final Pattern APPLICATION =
            Pattern.compile("(?s)((?:.*/)?application)(?:-([^/]+))?\\.((?i)ya?ml|properties)");
    private static final List<String> EXTENSIONS = List.of("yaml", "yml", "properties");

    /**
     * Orders files so that a later one overrides an earlier one. Files not named {@code application} are sorted by key.
     */
    static Comparator<StoredFile> order(List<String> profiles) {
        return Comparator.comparing(
                        (StoredFile file) ->
                                file.part(1).map(name -> name + ".yml").orElse(file.key),
                        Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned))
                .thenComparingInt(file -> file.part(2).map(profiles::indexOf).orElse(-1))
                .thenComparingInt(
                        file -> EXTENSIONS.indexOf(file.part(3).orElse("").toLowerCase(Locale.ROOT)));
    }

    boolean appliesTo(List<String> profiles) {
        return part(2).map(profiles::contains).orElse(true);
    }

    private Optional<String> part(int group) {
        Matcher name = APPLICATION.matcher(key);
        return name.matches() ? Optional.ofNullable(name.group(group)) : Optional.empty();
    }
}
