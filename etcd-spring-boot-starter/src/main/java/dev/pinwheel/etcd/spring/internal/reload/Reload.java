package dev.pinwheel.etcd.spring.internal.reload;

import static java.util.Objects.requireNonNull;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import dev.pinwheel.etcd.spring.internal.config.BindFailures;
import dev.pinwheel.etcd.spring.internal.config.Imports;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Applies a snapshot to the environment and the beans, or refuses all of it. Not thread-safe.
 *
 * <p>It publishes no {@code RefreshEvent}: Spring Cloud drops that event until the application is ready, and leaves a
 * refused value in the environment.
 */
final class Reload {
    private static final Log LOG = LogFactory.getLog(Reload.class);
    private static final int MOST_NAMES = 20;

    private final Imports imports;
    private final ConfigurableApplicationContext context;
    private final MutablePropertySources sources;
    private final Counter applied;
    private final Counter refused;
    private Map<String, List<KeyValue>> lastEntries = Map.of();
    private boolean wasRefused;

    Reload(Imports imports, ConfigurableApplicationContext context) {
        this.imports = imports;
        this.context = context;
        sources = context.getEnvironment().getPropertySources();
        MeterRegistry meters = context.getBeanProvider(MeterRegistry.class).getIfUnique(CompositeMeterRegistry::new);
        applied = counter("applied").register(meters);
        refused = counter("refused").register(meters);
    }

    private static Counter.Builder counter(String outcome) {
        return Counter.builder("etcd.config.refresh")
                .description("Changes of the imported configuration")
                .tag("outcome", outcome);
    }

    void apply(Imports.Snapshot snapshot) {
        boolean isNew = !snapshot.entries().equals(lastEntries);
        // A refused change gets another try, because a bean may have failed only for a moment.
        if (!isNew && !wasRefused) {
            return;
        }
        long revision = snapshot.position().revision();
        try {
            Set<String> names = change(imports.parse(snapshot, context.getEnvironment()));
            if (!names.isEmpty()) {
                LOG.info("configuration changed at revision " + revision + ": " + list(names));
                applied.increment();
            } else if (wasRefused) {
                LOG.info("configuration is valid again at revision " + revision);
            }
            wasRefused = false;
        } catch (SetupException e) {
            LOG.warn("configuration refused at revision " + revision + "; the application keeps all old values. "
                    + e.getMessage());
            if (isNew) {
                refused.increment();
            }
            wasRefused = true;
        }
        lastEntries = snapshot.entries();
    }

    /** Returns the names of the properties that have changed. */
    private Set<String> change(List<MapPropertySource> next) {
        List<PropertySource<?>> previous =
                sources.stream().filter(Imports::isImported).toList();
        Set<String> names = next.stream().flatMap(this::changedNames).collect(Collectors.toCollection(TreeSet::new));
        if (names.isEmpty()) {
            return names;
        }
        names.addAll(Placeholders.changedBy(next, sources));
        AffectedBeans beans = new AffectedBeans(context, names);
        replace(next);
        try {
            beans.bindCopies();
        } catch (RuntimeException e) {
            replace(previous);
            throw refusal(e);
        }
        try {
            beans.refresh();
        } catch (RuntimeException e) {
            replace(previous);
            restore(beans);
            throw refusal(e);
        }
        warn(beans.boundByConstructor(), "because a record or a constructor binds them");
        warn(beans.deletedButKept(), "because this spring-cloud-context resets deleted ones only with @RefreshScope");
        return names;
    }

    private Stream<String> changedNames(MapPropertySource next) {
        EnumerablePropertySource<?> previous =
                (EnumerablePropertySource<?>) requireNonNull(sources.get(next.getName()));
        return Stream.concat(Stream.of(previous.getPropertyNames()), Stream.of(next.getPropertyNames()))
                .filter(name -> !Objects.deepEquals(previous.getProperty(name), next.getProperty(name)));
    }

    private void replace(List<? extends PropertySource<?>> others) {
        others.forEach(source -> sources.replace(source.getName(), source));
    }

    private static void restore(AffectedBeans beans) {
        try {
            beans.refresh();
        } catch (RuntimeException e) {
            LOG.error("the old configuration fails, too, so some beans may have refused values. "
                    + BindFailures.describe(e));
        }
    }

    private static SetupException refusal(RuntimeException failure) {
        return new SetupException(BindFailures.describe(failure), "Correct the value before the next start.");
    }

    private static void warn(List<String> names, String reason) {
        if (!names.isEmpty()) {
            LOG.warn("these properties keep their values until a restart, " + reason + ": " + list(names));
        }
    }

    private static String list(Collection<String> names) {
        return names.stream().limit(MOST_NAMES).map(ServerText::printable).collect(Collectors.joining(", "))
                + (names.size() > MOST_NAMES ? " and " + (names.size() - MOST_NAMES) + " more" : "");
    }
}
