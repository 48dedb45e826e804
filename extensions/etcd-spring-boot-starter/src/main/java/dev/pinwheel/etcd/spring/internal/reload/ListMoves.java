package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.internal.config.SourceGroup;
import dev.pinwheel.etcd.spring.internal.config.StoredProperty;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Finds list entries that moved between the documents of a file. They keep their names, values and origins, but the
 * list still changes, because Boot binds a whole list from the first property source that has it.
 */
final class ListMoves {
    private static final Pattern FROM_INDEX = Pattern.compile("(?s)(\\[\\d+]|\\.\\d+(\\.|$)).*");

    private ListMoves() {}

    /** Returns the entries that a bound list gains or loses. Skips the lists that {@code changed} already covers. */
    static List<StoredProperty> between(List<SourceGroup> previous, List<SourceGroup> next, Set<String> changed) {
        Map<ConfigurationPropertyName, Set<StoredProperty>> old = winners(previous);
        changed.forEach(name -> old.remove(listOf(name)));
        List<StoredProperty> moved = new ArrayList<>();
        winners(next).forEach((list, after) -> {
            Set<StoredProperty> before = old.getOrDefault(list, after);
            Stream.concat(before.stream(), after.stream())
                    .filter(entry -> before.contains(entry) != after.contains(entry))
                    .filter(entry -> FROM_INDEX.matcher(entry.name()).find())
                    .forEach(moved::add);
        });
        return moved;
    }

    /** Includes properties without an index, because any of them can be a comma-separated list. */
    private static Map<ConfigurationPropertyName, Set<StoredProperty>> winners(List<SourceGroup> groups) {
        Map<ConfigurationPropertyName, Set<StoredProperty>> winners = new HashMap<>();
        groups.stream()
                .flatMap(group -> group.sources().stream())
                .forEach(source -> StoredProperty.in(source)
                        .collect(Collectors.groupingBy(property -> listOf(property.name()), Collectors.toSet()))
                        .forEach(winners::putIfAbsent));
        return winners;
    }

    private static ConfigurationPropertyName listOf(String name) {
        return ConfigurationPropertyName.adapt(FROM_INDEX.matcher(name).replaceFirst(""), '.');
    }
}
