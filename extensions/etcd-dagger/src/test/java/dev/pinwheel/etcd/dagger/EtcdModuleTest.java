package dev.pinwheel.etcd.dagger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dagger.Component;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spi.Capability;
import dev.pinwheel.etcd.spi.Transport;
import dev.pinwheel.etcd.spi.TransportConfig;
import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.transport.jdk.JdkTransportFactory;
import dev.pinwheel.etcd.v3.AsyncEtcdClient;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.admin.Auth;
import dev.pinwheel.etcd.v3.admin.Maintenance;
import dev.pinwheel.etcd.v3.admin.Members;
import dev.pinwheel.etcd.v3.kv.Kv;
import dev.pinwheel.etcd.v3.lease.Leases;
import dev.pinwheel.etcd.v3.lock.Elections;
import dev.pinwheel.etcd.v3.lock.Locks;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.inject.Singleton;
import org.junit.jupiter.api.Test;

class EtcdModuleTest {
    @Module
    record Additions(EmbeddedEtcd cluster, Set<String> heard) {
        @Provides
        @IntoSet
        EtcdCustomizer endpoints() {
            return builder -> builder.endpoints(cluster.endpoints()).responseTimeout(Duration.ofSeconds(30));
        }

        @Provides
        @IntoSet
        CallObserver observer() {
            return call -> _ -> heard.add(call.operation());
        }

        @Provides
        @IntoSet
        ClientListener listener() {
            return new ClientListener() {
                @Override
                public void endpointsChanged(List<URI> endpoints) {
                    heard.add("new endpoints");
                }
            };
        }

        @Provides
        TransportFactory transport() {
            TransportFactory jdk = new JdkTransportFactory();
            return new TransportFactory() {
                @Override
                public String name() {
                    return "own";
                }

                @Override
                public Set<Capability> capabilities() {
                    return jdk.capabilities();
                }

                @Override
                public Transport create(TransportConfig config) {
                    heard.add("own transport");
                    return jdk.create(config);
                }
            };
        }
    }

    @Singleton
    @Component(modules = {EtcdModule.class, Additions.class})
    interface Everything {
        EtcdClient etcd();

        Kv kv();

        Leases leases();

        Locks locks();

        Elections elections();

        Auth auth();

        Members members();

        Maintenance maintenance();

        AsyncEtcdClient async();
    }

    @Singleton
    @Component(modules = EtcdModule.class)
    interface Bare {
        EtcdClient etcd();
    }

    @Test
    void bindingsOfOtherModules_reachTheOneClient() {
        Set<String> heard = ConcurrentHashMap.newKeySet();
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Everything parts = DaggerEtcdModuleTest_Everything.builder()
                    .additions(new Additions(cluster, heard))
                    .build();
            try (EtcdClient etcd = parts.etcd()) {
                parts.kv().put("a", "1");
                etcd.setEndpoints("localhost:" + cluster.endpoints().get(0).getPort());

                await().untilAsserted(() -> assertThat(heard).contains("own transport", "KV/Put", "new endpoints"));
            }
            assertThatThrownBy(() -> parts.kv().get("a")).hasMessageContaining("closed");
        }
    }

    @Test
    void withoutEndpoints_saysWhatIsMissing() {
        assertThatThrownBy(DaggerEtcdModuleTest_Bare.create()::etcd).hasMessageContaining("endpoints");
    }
}
