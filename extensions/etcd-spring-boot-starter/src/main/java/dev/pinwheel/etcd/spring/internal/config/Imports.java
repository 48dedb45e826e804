package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.spring.internal.config.ConfigStatus.State;
import dev.pinwheel.etcd.spring.internal.config.ImportedKeys.Part;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/** All of an application's imports, and the client properties used to read them. */
public final class Imports {
    static final String RIGHTS =
            "The user needs permission to read each imported prefix and each active profile's prefix"
                    + " (PREFIX,PROFILE/).";

    private final EtcdProperties properties;
    private final List<ImportedKeys> imports;
    private final Overrides overrides;

    Imports(EtcdProperties properties, List<ImportedKeys> imports, Overrides overrides) {
        this.overrides = overrides;
        this.properties = properties;
        this.imports = List.copyOf(imports);
    }

    public EtcdProperties properties() {
        return properties;
    }

    boolean areOptional() {
        return imports.stream().allMatch(ImportedKeys::isOptional);
    }

    public Snapshot read(EtcdClient etcd, @Nullable Snapshot previous) {
        return Snapshot.read(
                etcd,
                imports.stream()
                        .flatMap(keys -> keys.parts().stream())
                        .distinct()
                        .toList(),
                previous);
    }

    /**
     * Returns the property sources of each import.
     *
     * @throws SetupException if a value cannot be read, or a required import is incomplete
     */
    public List<KeySources> parse(Snapshot snapshot, Environment environment) {
        if (!properties.usesEmbeddedCluster()) {
            imports.stream().filter(keys -> !keys.isOptional()).forEach(keys -> require(keys, snapshot));
        }
        return imports.stream()
                .map(keys -> new KeySources(keys, snapshot::entriesOf, environment))
                .toList();
    }

    private void require(ImportedKeys keys, Snapshot snapshot) {
        String etcd = "etcd at " + String.join(", ", properties.endpoints());
        List<Part> unread =
                keys.denied(snapshot).filter(part -> !snapshot.hasRead(part)).toList();
        if (!unread.isEmpty()) {
            throw new SetupException(
                    etcd + " denied the user permission to read " + list(unread.stream()) + ".", RIGHTS);
        }
        if (!keys.hasKeys(snapshot)) {
            throw new SetupException(
                    etcd + " has no key that starts with "
                            + list(keys.parts().stream()
                                    .filter(part -> part.isExpected()
                                            || part.equals(keys.parts().get(0))))
                            + ".",
                    "Create a matching key, fix spring.config.import, or use optional:" + keys.name()
                            + (keys.looksMistaken() ? ". Server addresses belong in pinwheel.etcd.endpoints." : "."));
        }
    }

    /** Returns the status of an application that has applied the snapshot to these sources. */
    public ConfigStatus.Report report(Snapshot snapshot, PropertySources sources) {
        return overrides.check(report(snapshot), in(sources));
    }

    /** Returns whether the snapshot is complete, as a status. */
    public ConfigStatus.Report report(Snapshot snapshot) {
        List<Part> denied =
                imports.stream().flatMap(keys -> keys.denied(snapshot)).toList();
        if (denied.isEmpty()) {
            return new ConfigStatus.Report(
                    State.CURRENT, "revision " + snapshot.position().revision());
        }
        return new ConfigStatus.Report(
                denied.stream().allMatch(snapshot::hasRead) ? State.STALE : State.NEVER_READ,
                "the user lacks permission to read " + list(denied.stream()));
    }

    private String list(Stream<Part> parts) {
        String namespace = Objects.requireNonNullElse(properties.namespace(), "");
        return parts.map(part -> "\"" + namespace + part.key() + "\"").collect(Collectors.joining(" or "));
    }

    /** Returns each import's current property sources. */
    public List<SourceGroup> in(PropertySources sources) {
        return imports.stream()
                .map(keys -> SourceGroup.in(sources, keys.name()))
                .toList();
    }

    /** Returns whether the properties of a source are from etcd. */
    public static boolean isImported(PropertySource<?> source) {
        return source.getName().startsWith(ImportLocation.SCHEME);
    }

    @Override
    public String toString() {
        return imports.stream().map(ImportedKeys::name).collect(Collectors.joining(", "));
    }
}
