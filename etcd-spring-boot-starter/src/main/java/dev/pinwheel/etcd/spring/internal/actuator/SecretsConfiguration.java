package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.spring.internal.config.Imports;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** Hides the client's password and likely secrets from etcd, even if the actuator is set to show values. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(SanitizingFunction.class)
public class SecretsConfiguration {
    private static final Pattern OWN_PASSWORD = Pattern.compile("(?i)pinwheel[._]etcd[._]password");
    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i)pass(w|phrase|\\b)|pwd|secret|token|credential|authorization|keys?\\b");
    private static final Pattern SECRET_IN_VALUE =
            Pattern.compile("(?i)://[^/\\s]*@|(password|pwd|secret|token|key)\"?\\s*[=:]|PRIVATE KEY");

    @Bean
    SanitizingFunction etcdSanitizingFunction(ConfigurableEnvironment environment) {
        return data -> isSecret(data, environment) ? data.withSanitizedValue() : data;
    }

    private static boolean isSecret(SanitizableData data, ConfigurableEnvironment environment) {
        String name = data.getKey();
        if (OWN_PASSWORD.matcher(name).matches()) {
            return true;
        }
        String value = String.valueOf(data.getValue());
        PropertySource<?> source = data.getPropertySource();
        if (source != null && value.equals(String.valueOf(source.getProperty(name)))) {
            return Imports.isImported(source) && looksSecret(name, value);
        }
        // A placeholder may have brought the value, or the endpoint configprops does not know its source.
        return looksSecret(name, value)
                || environment.getPropertySources().stream()
                        .filter(Imports::isImported)
                        .anyMatch(imported -> containsSecretOf(imported, value));
    }

    private static boolean containsSecretOf(PropertySource<?> source, String text) {
        return source instanceof EnumerablePropertySource<?> listed
                && Stream.of(listed.getPropertyNames()).anyMatch(name -> {
                    String value = String.valueOf(source.getProperty(name));
                    return !value.isBlank() && text.contains(value) && looksSecret(name, value);
                });
    }

    private static boolean looksSecret(String name, String value) {
        return SECRET_NAME.matcher(name).find()
                || SECRET_IN_VALUE.matcher(value).find();
    }
}
