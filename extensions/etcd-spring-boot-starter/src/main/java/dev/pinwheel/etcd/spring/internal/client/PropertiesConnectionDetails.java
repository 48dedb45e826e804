package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.Credentials;
import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.StringUtils;

/**
 * Connection details from the {@code pinwheel.etcd} properties. Looks up the SSL bundles only if the properties name
 * one.
 */
public record PropertiesConnectionDetails(EtcdProperties properties, Supplier<SslBundles> bundles)
        implements EtcdConnectionDetails {
    @Override
    public List<String> endpoints() {
        return properties.endpoints();
    }

    @Override
    public Optional<Credentials> credentials() {
        String password = Objects.requireNonNullElse(properties.password(), "");
        Optional<String> user = Optional.ofNullable(properties.username()).filter(StringUtils::hasText);
        if (user.isEmpty() && !password.isEmpty()) {
            throw new SetupException(
                    "pinwheel.etcd.password is set without a username.", "Set pinwheel.etcd.username.");
        }
        return user.map(name -> new Credentials(name.strip(), password));
    }

    @Override
    public Optional<SslBundle> sslBundle() {
        try {
            return bundleName().map(name -> bundles.get().getBundle(name));
        } catch (NoSuchSslBundleException e) {
            throw new SetupException(
                    "SSL bundle \"" + e.getBundleName() + "\" was not found.",
                    "Check pinwheel.etcd.ssl.bundle, or define the bundle under spring.ssl.bundle.",
                    e);
        }
    }

    void onBundleUpdate(Consumer<SslBundle> handler) {
        bundleName().ifPresent(name -> bundles.get().addBundleUpdateHandler(name, handler));
    }

    private Optional<String> bundleName() {
        return Optional.ofNullable(properties.ssl().bundle()).filter(StringUtils::hasText);
    }
}
