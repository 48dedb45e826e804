package dev.pinwheel.etcd.spring.internal.config;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.WatchPosition;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** All imports of an application, with the properties that say where they are read. */
public final class Imports {
    private final EtcdProperties properties;
    private final List<ImportedPrefix> imports;

    /** The entries below each prefix, at one revision. */
    public record Snapshot(Map<String, List<KeyValue>> entries, WatchPosition position) {}

    Imports(EtcdProperties properties, List<ImportedPrefix> imports) {
        this.properties = properties;
        this.imports = List.copyOf(imports);
    }

    public EtcdProperties properties() {
        return properties;
    }

    boolean areOptional() {
        return imports.stream().allMatch(ImportedPrefix::isOptional);
    }

    /** Reads all prefixes at one revision, so that a transaction appears as a whole. */
    public Snapshot read(EtcdClient etcd) {
        Map<String, List<KeyValue>> entries = new LinkedHashMap<>();
        WatchPosition position = null;
        for (ImportedPrefix imported : imports) {
            for (String prefix : imported.prefixes()) {
                Get get = Get.prefix(prefix);
                Get.Result result = etcd.kv().get(position == null ? get : get.atRevision(position.revision()));
                position = Objects.requireNonNullElse(position, result.position());
                entries.put(prefix, result.entries());
            }
        }
        return new Snapshot(entries, requireNonNull(position));
    }

    /**
     * Returns one property source for each import.
     *
     * @throws SetupException if a value cannot be read, or a required import has no keys
     */
    public List<MapPropertySource> parse(Snapshot snapshot, Environment environment) {
        List<MapPropertySource> sources = new ArrayList<>();
        for (ImportedPrefix imported : imports) {
            Map<String, Object> values = new LinkedHashMap<>();
            boolean hasKeys = false;
            for (String prefix : imported.prefixes()) {
                List<KeyValue> entries = requireNonNull(snapshot.entries().get(prefix));
                hasKeys |= !entries.isEmpty();
                KeyProperties.addTo(values, prefix, entries, environment);
            }
            if (!hasKeys && !imported.isOptional() && !properties.usesEmbeddedCluster()) {
                throw new SetupException(
                        "etcd at " + String.join(", ", properties.endpoints()) + " has no key that starts with \""
                                + Objects.requireNonNullElse(properties.namespace(), "") + imported.path() + "/\".",
                        "Write a key there, correct spring.config.import, or import optional:" + imported.name() + ".");
            }
            sources.add(new OriginTrackedMapPropertySource(imported.name(), Collections.unmodifiableMap(values), true));
        }
        return sources;
    }

    /** Returns whether the properties of a source are from etcd. */
    public static boolean isImported(PropertySource<?> source) {
        return source.getName().startsWith(ImportLocation.SCHEME);
    }

    @Override
    public String toString() {
        return imports.stream().map(ImportedPrefix::name).collect(Collectors.joining(", "));
    }
}
