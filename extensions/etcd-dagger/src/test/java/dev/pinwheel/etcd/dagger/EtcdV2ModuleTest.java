package dev.pinwheel.etcd.dagger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dagger.BindsInstance;
import dagger.Component;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import dev.pinwheel.etcd.dagger.EtcdModuleTest.Additions;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import dev.pinwheel.etcd.v2.AsyncEtcdV2Client;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.auth.AuthApi;
import dev.pinwheel.etcd.v2.keys.KeysApi;
import dev.pinwheel.etcd.v2.members.MembersApi;
import dev.pinwheel.etcd.v2.stats.StatsApi;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.inject.Singleton;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class EtcdV2ModuleTest {
    @AutoClose
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    @Module
    record Endpoints(EmbeddedEtcd cluster) {
        @Provides
        @IntoSet
        EtcdV2Customizer endpoints() {
            return builder -> builder.endpoints(cluster.endpoints()).responseTimeout(Duration.ofSeconds(30));
        }
    }

    @Singleton
    @Component(modules = {EtcdModule.class, EtcdV2Module.class, Additions.class, Endpoints.class})
    interface Both {
        EtcdClient v3();

        EtcdV2Client v2();

        KeysApi keys();

        MembersApi members();

        AuthApi auth();

        StatsApi stats();

        AsyncEtcdV2Client async();
    }

    @Singleton
    @Component(modules = {EtcdV2Module.class, Endpoints.class})
    interface OnlyV2 {
        EtcdV2Client v2();

        @Component.Factory
        interface Factory {
            OnlyV2 create(Endpoints endpoints, @BindsInstance @EtcdV2 TransportFactory transport);
        }
    }

    @Test
    void bothModules_shareListenersAndObservers_butNotTheTransport() {
        Set<String> heard = ConcurrentHashMap.newKeySet();
        Both both = DaggerEtcdV2ModuleTest_Both.builder()
                .additions(new Additions(cluster, heard))
                .endpoints(new Endpoints(cluster))
                .build();

        try (EtcdV2Client v2 = both.v2()) {
            both.keys().set("/a", "1");
            v2.setEndpoints("localhost:" + cluster.endpoints().get(0).getPort());
            await().untilAsserted(() ->
                    assertThat(heard).hasSize(2).contains("new endpoints").doesNotContain("own transport"));
        }
        assertThatThrownBy(() -> both.keys().get("/a")).hasMessageContaining("closed");

        try (EtcdClient v3 = both.v3()) {
            v3.kv().put("a", "1");
            await().untilAsserted(() -> assertThat(heard).contains("own transport", "KV/Put"));
        }
    }

    @Test
    void qualifiedTransport_overridesTheOneOnTheClassPath() {
        TransportFactory withoutV2 = new JdkTransportFactory();
        OnlyV2 component = DaggerEtcdV2ModuleTest_OnlyV2.factory().create(new Endpoints(cluster), withoutV2);

        assertThatThrownBy(component::v2).hasMessageContaining("supports only HTTP/2");
    }
}
