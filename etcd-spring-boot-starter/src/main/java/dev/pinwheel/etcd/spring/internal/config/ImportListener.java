package dev.pinwheel.etcd.spring.internal.config;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import dev.pinwheel.etcd.spring.internal.client.EnabledCondition;
import dev.pinwheel.etcd.spring.internal.client.EtcdConnection;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.client.PropertiesConnectionDetails;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Reads the imports when all other configuration is known, and registers them as a bean for the reload. */
final class ImportListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
    private final DeferredLog log = new DeferredLog();
    private @Nullable Imports imports;

    /** Runs before Boot configures logging, so that log levels can be in etcd. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        // Ahead-of-time processing is a part of the build, which must not need an etcd.
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared
                && !Boolean.getBoolean("spring.aot.processing")
                && EnabledCondition.isEnabled(prepared.getEnvironment())) {
            imports = replaceMarkers(prepared.getEnvironment());
            // The embedded cluster starts later, and without keys.
            if (imports != null && !imports.properties().usesEmbeddedCluster()) {
                load(imports, prepared.getEnvironment());
            }
        } else if (event instanceof ApplicationPreparedEvent prepared && imports != null) {
            prepared.getApplicationContext().getBeanFactory().registerSingleton("etcdImports", imports);
            imports = null;
            log.replayTo(getClass());
        }
    }

    private static @Nullable Imports replaceMarkers(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        List<ImportedPrefix> found = new ArrayList<>();
        for (PropertySource<?> source : sources) {
            if (source instanceof ImportLocation.Marker marker) {
                ImportedPrefix imported = ImportedPrefix.of(marker.location, environment);
                found.add(imported);
                if (!sources.contains(imported.name())) {
                    sources.replace(marker.getName(), new MapPropertySource(imported.name(), Map.of()));
                }
            }
        }
        return found.isEmpty()
                ? null
                : new Imports(Binder.get(environment).bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class), found);
    }

    private void load(Imports imports, ConfigurableEnvironment environment) {
        EtcdProperties properties = imports.properties();
        EtcdConnectionDetails details = new PropertiesConnectionDetails(
                properties, () -> bundle(requireNonNull(properties.ssl().bundle()), environment));
        try (EtcdConnection connection = new EtcdConnection(properties, details, EtcdClient.Builder::build)) {
            Imports.Snapshot snapshot = imports.read(connection.client());
            for (MapPropertySource source : imports.parse(snapshot, environment)) {
                environment.getPropertySources().replace(source.getName(), source);
                log.info("read " + source.getName() + " at revision "
                        + snapshot.position().revision() + "; properties: "
                        + source.getSource().size());
            }
        } catch (EtcdException e) {
            String problem = imports + " cannot be read from " + String.join(", ", properties.endpoints()) + ": "
                    + e.getMessage();
            if (!imports.areOptional()) {
                throw new SetupException(problem, remedy(e), e);
            }
            log.warn("the application starts without its optional configuration. " + problem);
        }
    }

    private static String remedy(EtcdException failure) {
        return failure instanceof RefusedException
                ? "Check pinwheel.etcd.username and pinwheel.etcd.password. The user needs the right to read each imported prefix, and that of each active profile (PREFIX,PROFILE/)."
                : "Start etcd, or correct pinwheel.etcd.endpoints and, for https, pinwheel.etcd.ssl.bundle. To start without etcd, write \"optional:\" before \"etcd:\" in spring.config.import.";
    }

    /** Reads one bundle, because the bean with all of them does not exist yet. */
    private static SslBundles bundle(String name, Environment environment) {
        SslProperties.Bundles all = Binder.get(environment)
                .bindOrCreate("spring.ssl", SslProperties.class)
                .getBundle();
        return Optional.ofNullable(all.getPem().get(name))
                .map(PropertiesSslBundle::get)
                .or(() -> Optional.ofNullable(all.getJks().get(name)).map(PropertiesSslBundle::get))
                .map(bundle -> new DefaultSslBundleRegistry(name, bundle))
                .orElseGet(DefaultSslBundleRegistry::new);
    }
}
