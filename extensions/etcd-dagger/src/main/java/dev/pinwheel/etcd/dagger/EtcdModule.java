package dev.pinwheel.etcd.dagger;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.Multibinds;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v3.AsyncEtcdClient;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.admin.Maintenance;
import dev.pinwheel.etcd.v3.admin.Members;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.util.Optional;
import java.util.Set;
import javax.inject.Singleton;

/**
 * Provides one {@link EtcdClient} and its parts to a component with the scope {@code javax.inject.Singleton}.
 *
 * <p>Other modules add {@link EtcdCustomizer}s, {@link ClientListener}s and {@link CallObserver}s with
 * {@code @IntoSet}. One customizer sets the endpoints. A binding of {@link TransportFactory} chooses the transport.
 *
 * <p>Dagger closes nothing, so close the client when the application ends. It treats {@code jakarta.inject.Singleton}
 * as another scope than that of this module.
 */
@Module
public abstract class EtcdModule {
    private EtcdModule() {}

    @Multibinds
    abstract Set<EtcdCustomizer> customizers();

    @Multibinds
    abstract Set<ClientListener> listeners();

    @Multibinds
    abstract Set<CallObserver> observers();

    @BindsOptionalOf
    abstract TransportFactory transport();

    @Provides
    @Singleton
    static EtcdClient client(
            Set<EtcdCustomizer> customizers,
            Set<ClientListener> listeners,
            Set<CallObserver> observers,
            Optional<TransportFactory> transport) {
        EtcdClient.Builder builder = EtcdClient.builder();
        transport.ifPresent(builder::transport);
        listeners.forEach(builder::listener);
        observers.forEach(builder::observer);
        customizers.forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Provides
    static Kv kv(EtcdClient etcd) {
        return etcd.kv();
    }

    @Provides
    static Leases leases(EtcdClient etcd) {
        return etcd.leases();
    }

    @Provides
    static Locks locks(EtcdClient etcd) {
        return etcd.locks();
    }

    @Provides
    static Elections elections(EtcdClient etcd) {
        return etcd.elections();
    }

    @Provides
    static Auth auth(EtcdClient etcd) {
        return etcd.auth();
    }

    @Provides
    static Members members(EtcdClient etcd) {
        return etcd.members();
    }

    @Provides
    static Maintenance maintenance(EtcdClient etcd) {
        return etcd.maintenance();
    }

    @Provides
    static AsyncEtcdClient async(EtcdClient etcd) {
        return etcd.async();
    }
}
