package dev.pinwheel.etcd.spring.internal.reload;

import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import dev.pinwheel.etcd.spring.internal.client.EtcdConnection;
import dev.pinwheel.etcd.spring.internal.client.EtcdProperties;
import dev.pinwheel.etcd.spring.internal.client.PropertiesConnectionDetails;
import dev.pinwheel.etcd.spring.internal.config.Imports;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Runs the {@link ConfigWatch} while the application runs. */
final class ReloadLifecycle implements SmartLifecycle, ApplicationListener<EnvironmentChangeEvent> {
    private final Optional<Imports> imports;
    private final ConfigurableApplicationContext context;
    private final AtomicReference<@Nullable Running> running = new AtomicReference<>();

    private record Running(ConfigWatch watch, Optional<EtcdConnection> ownConnection) {}

    ReloadLifecycle(Optional<Imports> imports, ConfigurableApplicationContext context) {
        this.imports = imports;
        this.context = context;
    }

    @Override
    public void start() {
        imports.ifPresent(all -> {
            Optional<EtcdConnection> own = ownConnection(all.properties());
            EtcdClient etcd =
                    own.orElseGet(() -> context.getBean(EtcdConnection.class)).client();
            ConfigWatch watch = new ConfigWatch(all, etcd, new Reload(all, context)::apply);
            running.set(new Running(watch, own));
            watch.start();
        });
    }

    /** Opens a connection if the application's client may have another cluster or namespace than the import had. */
    private Optional<EtcdConnection> ownConnection(EtcdProperties properties) {
        EtcdConnectionDetails details = context.getBean(EtcdConnectionDetails.class);
        boolean isSameCluster = properties.usesEmbeddedCluster()
                || (details instanceof PropertiesConnectionDetails bean
                        && bean.properties().equals(properties));
        if (isSameCluster && context.getBeanProvider(EtcdConnection.class).getIfAvailable() != null) {
            return Optional.empty();
        }
        return Optional.of(new EtcdConnection(
                properties,
                isSameCluster
                        ? details
                        : new PropertiesConnectionDetails(properties, () -> context.getBean(SslBundles.class)),
                EtcdClient.Builder::build));
    }

    /** Lets {@code /actuator/refresh} read etcd, too. */
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        Running now = running.get();
        if (now != null && !(event instanceof ReloadEvent)) {
            now.watch().refresh();
        }
    }

    @Override
    public void stop() {
        Running last = running.getAndSet(null);
        if (last != null) {
            last.watch().stop();
            last.ownConnection().ifPresent(EtcdConnection::close);
        }
    }

    @Override
    public boolean isRunning() {
        return running.get() != null;
    }
}
