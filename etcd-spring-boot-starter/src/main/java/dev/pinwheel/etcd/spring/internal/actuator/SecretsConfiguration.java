package dev.pinwheel.etcd.spring.internal.actuator;

import dev.pinwheel.etcd.spring.internal.config.Imports;
import java.util.regex.Pattern;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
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
    SanitizingFunction etcdSanitizingFunction() {
        return data -> isSecret(data) ? data.withSanitizedValue() : data;
    }

    private static boolean isSecret(SanitizableData data) {
        // The endpoint configprops does not know the source of every value.
        PropertySource<?> source = data.getPropertySource();
        boolean mayBeImported = source == null || Imports.isImported(source);
        return OWN_PASSWORD.matcher(data.getKey()).matches()
                || (mayBeImported
                        && (SECRET_NAME.matcher(data.getKey()).find()
                                || SECRET_IN_VALUE
                                        .matcher(String.valueOf(data.getValue()))
                                        .find()));
    }
}
