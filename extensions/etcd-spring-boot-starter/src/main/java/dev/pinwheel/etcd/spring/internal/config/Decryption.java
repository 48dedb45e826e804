package dev.pinwheel.etcd.spring.internal.config;

import dev.pinwheel.etcd.spi.ServerText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.KeyProperties;
import org.springframework.cloud.bootstrap.encrypt.RsaProperties;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The property source in which Spring Cloud keeps the plain text of {@code {cipher}} values. It must be rebuilt
 * whenever the imports change, because it overrides all other sources and Spring Cloud populates it before etcd is
 * read.
 *
 * @param failures the values that could not be decrypted, by property name
 */
public record Decryption(SourceGroup group, Map<String, String> failures, boolean hasKey) {
    public static final String SOURCE = "decrypted";
    static final String PREFIX = "{cipher}";

    /** Computes the decrypted values as if {@code groups} were installed, without modifying the environment. */
    public static Decryption of(ConfigurableEnvironment environment, List<SourceGroup> groups) {
        ConfigurableEnvironment copy = SourceGroup.preview(environment, groups);
        SourceGroup present = current(copy);
        copy.getPropertySources().remove(SOURCE);
        if (isPresent("org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt")
                && isPresent("org.springframework.security.crypto.encrypt.TextEncryptor")
                && copy.getProperty("spring.cloud.decrypt-environment-post-processor.enabled", Boolean.class, true)) {
            Optional<Decryption> result = SpringCloud.decrypt(copy);
            if (result.isPresent()) {
                return result.get();
            }
        }
        Map<String, String> failures = new TreeMap<>();
        groups.stream()
                .flatMap(SourceGroup::properties)
                .filter(property -> property.value().toString().startsWith(PREFIX))
                .filter(property -> winner(property.name(), copy).startsWith(PREFIX))
                .forEach(property ->
                        failures.put(property.name(), property.value().toString()));
        return new Decryption(present, failures, false);
    }

    /** Returns the value with the highest precedence, without resolving its placeholders. */
    private static String winner(String name, ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(source -> Stream.ofNullable(source.getProperty(name)))
                .findFirst()
                .map(Object::toString)
                .orElse("");
    }

    public static SourceGroup current(ConfigurableEnvironment environment) {
        return SourceGroup.in(environment.getPropertySources(), SOURCE);
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, Decryption.class.getClassLoader());
    }

    public String problem() {
        return "Failed to decrypt these properties: " + Names.list(failures.keySet()) + ".";
    }

    public String remedy() {
        return hasKey
                ? "Encrypt them with the application's key."
                : "Add spring-cloud-context, and set encrypt.key or encrypt.key-store.";
    }

    /**
     * Reuses Spring Cloud's logic for selecting the values to decrypt, but records failures instead of stopping at the
     * first one.
     */
    private static final class SpringCloud extends AbstractEnvironmentDecrypt {
        private final Map<String, String> failures = new TreeMap<>();

        static Optional<Decryption> decrypt(ConfigurableEnvironment environment) {
            Binder binder = Binder.get(environment);
            KeyProperties key = binder.bindOrCreate("encrypt", KeyProperties.class);
            if (!TextEncryptorUtils.keysConfigured(key)) {
                return Optional.empty();
            }
            Supplier<TextEncryptor> encryptor = SingletonSupplier.of(() -> TextEncryptorUtils.createTextEncryptor(
                    key, binder.bindOrCreate("encrypt.rsa", RsaProperties.class)));
            SpringCloud cloud = new SpringCloud(encryptor);
            cloud.setFailOnError(key.isFailOnError());
            Map<String, Object> values = cloud.decrypt(Encryptors.noOpText(), environment.getPropertySources());
            List<PropertySource<?>> sources =
                    values.isEmpty() ? List.of() : List.of(new SystemEnvironmentPropertySource(SOURCE, values));
            return Optional.of(new Decryption(new SourceGroup(SOURCE, sources), cloud.failures, true));
        }

        /** Created at the first encrypted value, because deriving a key takes time. */
        private final Supplier<TextEncryptor> encryptor;

        private SpringCloud(Supplier<TextEncryptor> encryptor) {
            this.encryptor = encryptor;
        }

        @Override
        protected String decrypt(TextEncryptor unused, String name, String original) {
            try {
                return super.decrypt(encryptor.get(), ServerText.printable(name), original);
            } catch (IllegalStateException _) {
                failures.put(name, original);
                return original;
            }
        }
    }
}
