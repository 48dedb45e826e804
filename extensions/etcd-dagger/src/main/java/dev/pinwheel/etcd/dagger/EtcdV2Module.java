package dev.pinwheel.etcd.dagger;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.Multibinds;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import java.util.Optional;
import java.util.Set;
import javax.inject.Singleton;

/**
 * Provides one {@link EtcdV2Client} and its APIs to a component with the {@code javax.inject.Singleton} scope.
 *
 * <p>Contribute {@link EtcdV2Customizer}s, {@link ClientListener}s and {@link CallObserver}s with {@code @IntoSet}. One
 * customizer must set the endpoints. If the component also includes {@link EtcdModule}, both clients use the listeners
 * and observers. To add one to a single client, use that client's customizer.
 *
 * <p>The JDK transport doesn't support v2, so add the Apache, OkHttp or Jetty transport to your build. To choose one
 * explicitly, bind a {@link TransportFactory} with the {@link EtcdV2} qualifier. An unqualified binding applies only to
 * the v3 client. If you bind no {@code TransportFactory}, both clients use the transport that you added.
 *
 * <p>Dagger doesn't close anything, so close the client when the application shuts down.
 */
@Module
public abstract class EtcdV2Module {
    private EtcdV2Module() {}

    @Multibinds
    abstract Set<EtcdV2Customizer> customizers();

    @Multibinds
    abstract Set<ClientListener> listeners();

    @Multibinds
    abstract Set<CallObserver> observers();

    @BindsOptionalOf
    @EtcdV2
    abstract TransportFactory transport();

    @Provides
    @Singleton
    static EtcdV2Client client(
            Set<EtcdV2Customizer> customizers,
            Set<ClientListener> listeners,
            Set<CallObserver> observers,
            @EtcdV2 Optional<TransportFactory> transport) {
        EtcdV2Client.Builder builder = EtcdV2Client.builder();
        transport.ifPresent(builder::transport);
        listeners.forEach(builder::listener);
        observers.forEach(builder::observer);
        customizers.forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Provides
    static KeysApi keys(EtcdV2Client etcd) {
        return etcd.keys();
    }

    @Provides
    static MembersApi members(EtcdV2Client etcd) {
        return etcd.members();
    }

    @Provides
    static AuthApi auth(EtcdV2Client etcd) {
        return etcd.auth();
    }

    @Provides
    static StatsApi stats(EtcdV2Client etcd) {
        return etcd.stats();
    }

    @Provides
    static AsyncEtcdV2Client async(EtcdV2Client etcd) {
        return etcd.async();
    }
}
