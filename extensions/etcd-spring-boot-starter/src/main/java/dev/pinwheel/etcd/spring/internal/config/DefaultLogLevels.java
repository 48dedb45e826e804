package dev.pinwheel.etcd.spring.internal.config;

import static java.util.stream.Collectors.toMap;
import static org.springframework.boot.logging.LoggingSystem.ROOT_LOGGER_NAME;

import java.util.Map;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The levels that loggers have without any {@code logging.level} property, such as those from {@code logback.xml}.
 *
 * <p>Boot loads that file and applies the properties in one step, with no event in between. The only sign of that
 * moment is its lookup of {@code logging.level}, so an empty property source waits for that lookup.
 */
public final class DefaultLogLevels {
    private static final String SOURCE = "etcdDefaultLogLevels";

    private volatile Map<String, LogLevel> levels = Map.of();
    private volatile boolean areKnown;

    /** Call it just before Boot configures logging. */
    void startRecording(ConfigurableEnvironment environment, ClassLoader loader) {
        environment.getPropertySources().addLast(new MapPropertySource(SOURCE, Map.of()) {
            @Override
            public @Nullable Object getProperty(String property) {
                if (property.equals("logging.level") && !areKnown) {
                    areKnown = true;
                    read(LoggingSystem.get(loader));
                }
                return null;
            }
        });
    }

    void stopRecording(ConfigurableEnvironment environment) {
        environment.getPropertySources().remove(SOURCE);
    }

    private void read(LoggingSystem system) {
        try {
            levels = system.getLoggerConfigurations().stream()
                    .filter(logger -> logger.getConfiguredLevel() != null)
                    .collect(toMap(LoggerConfiguration::getName, LoggerConfiguration::getConfiguredLevel, (a, _) -> a));
        } catch (UnsupportedOperationException e) {
            LogFactory.getLog(DefaultLogLevels.class).debug("the logging system does not report its levels", e);
        }
    }

    /** Returns false if Boot never made the lookup. A logging system that reports no levels is taken to have none. */
    public boolean areKnown() {
        return areKnown;
    }

    /** Returns null if the logger inherits its level. */
    public @Nullable LogLevel of(String logger) {
        return levels.getOrDefault(logger, logger.equals(ROOT_LOGGER_NAME) ? LogLevel.INFO : null);
    }
}
