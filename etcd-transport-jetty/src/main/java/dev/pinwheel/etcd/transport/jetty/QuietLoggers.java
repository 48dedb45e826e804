package dev.pinwheel.etcd.transport.jetty;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits Jetty's loggers to INFO, because at DEBUG they log authorization headers and bodies (T1.6).
 *
 * <p>SLF4J cannot set levels, so this class calls the logging backend directly. {@code java.util.logging} references
 * its loggers weakly, so their levels are only guaranteed to last as long as this object.
 */
final class QuietLoggers {
    private static final List<String> NAMES = List.of(
            "org.eclipse.jetty.client", "org.eclipse.jetty.http", "org.eclipse.jetty.http2", "org.eclipse.jetty.io");

    private final List<Object> limited = new ArrayList<>();

    /**
     * Limits the loggers, and warns if that overrides DEBUG. Later transports find them at INFO, so they don't warn
     * again.
     */
    QuietLoggers() {
        List<String> overridden = new ArrayList<>();
        for (String name : NAMES) {
            Logger logger = LoggerFactory.getLogger(name);
            boolean wasDebugEnabled = logger.isDebugEnabled();
            if (logger.isInfoEnabled()) {
                limit(logger, name);
            }
            if (logger.isDebugEnabled()) {
                warn("logger " + name + " exposes passwords and stored values at DEBUG. Set its level to INFO");
            } else if (wasDebugEnabled) {
                overridden.add(name);
            }
        }
        if (!overridden.isEmpty()) {
            warn("limited loggers " + String.join(", ", overridden)
                    + " to INFO for the whole JVM, because they expose passwords and stored values at DEBUG."
                    + " To override this, set their levels again after building the client");
        }
    }

    private static void warn(String message) {
        System.getLogger(QuietLoggers.class.getName()).log(System.Logger.Level.WARNING, message);
    }

    private void limit(Logger logger, String name) {
        try {
            String library = logger.getClass().getName();
            if (library.startsWith("ch.qos.logback.")) {
                Class<?> level = load("ch.qos.logback.classic.Level", logger);
                logger.getClass().getMethod("setLevel", level).invoke(logger, info(level));
            } else if (library.startsWith("org.apache.logging.")) {
                Class<?> level = load("org.apache.logging.log4j.Level", logger);
                load("org.apache.logging.log4j.core.config.Configurator", logger)
                        .getMethod("setLevel", String.class, level)
                        .invoke(null, name, info(level));
            } else {
                java.util.logging.Logger standard = java.util.logging.Logger.getLogger(name);
                standard.setLevel(Level.INFO);
                limited.add(standard);
            }
        } catch (ReflectiveOperationException | LinkageError unknown) {
            // The caller warns if the logger still shows too much.
        }
    }

    private static Class<?> load(String type, Logger logger) throws ClassNotFoundException {
        return Class.forName(type, true, logger.getClass().getClassLoader());
    }

    private static Object info(Class<?> level) throws ReflectiveOperationException {
        return level.getField("INFO").get(null);
    }
}
