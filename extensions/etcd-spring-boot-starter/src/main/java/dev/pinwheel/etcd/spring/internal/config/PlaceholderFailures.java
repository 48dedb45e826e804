package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.PlaceholderResolutionException;

/** Explains an undefined placeholder in a value from etcd. Spring's message would quote the whole value. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class PlaceholderFailures extends AbstractFailureAnalyzer<PlaceholderResolutionException> {
    private final Environment environment;

    PlaceholderFailures(Environment environment) {
        this.environment = environment;
    }

    @Override
    @SuppressWarnings("NullAway") // Passes no cause, because Boot would log its message, which quotes the value.
    protected @Nullable FailureAnalysis analyze(Throwable failure, PlaceholderResolutionException cause) {
        if (!(environment instanceof ConfigurableEnvironment configurable)) {
            return null;
        }
        return configurable.getPropertySources().stream()
                .flatMap(StoredProperty::in)
                .filter(property -> cause.getValues().contains(plainText(property, configurable)))
                .findFirst()
                .map(property -> new FailureAnalysis(
                        property + " needs the placeholder " + ServerText.printable(cause.getPlaceholder())
                                + ", which cannot be resolved.",
                        "Define that property, or correct the value.",
                        null))
                .orElse(null);
    }

    private static String plainText(StoredProperty property, ConfigurableEnvironment environment) {
        return Decryption.current(environment).sources().stream()
                .flatMap(source -> Stream.ofNullable(source.getProperty(property.name())))
                .findFirst()
                .orElse(property.value())
                .toString();
    }
}
