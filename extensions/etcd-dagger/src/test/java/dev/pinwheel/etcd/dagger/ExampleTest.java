package dev.pinwheel.etcd.dagger;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.BindsInstance;
import dagger.Component;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import javax.inject.Inject;
import javax.inject.Singleton;
import org.junit.jupiter.api.Test;

/** Runs the Dagger example from docs/start/installation.md on the embedded cluster. */
class ExampleTest {
    static final class Greeter {
        private final Kv kv;

        @Inject
        Greeter(Kv kv) {
            this.kv = kv;
        }

        String greet(String name) {
            return kv.get("greeting").map(KeyValue::value).orElse("Hello") + ", " + name;
        }
    }

    @Module(includes = EtcdModule.class)
    interface ClusterModule {
        @Provides
        @IntoSet
        static EtcdCustomizer endpoints(List<URI> endpoints) {
            return builder -> builder.endpoints(endpoints).deadline(Duration.ofSeconds(30));
        }
    }

    @Singleton
    @Component(modules = ClusterModule.class)
    interface Application {
        Greeter greeter();

        EtcdClient etcd();

        @Component.Factory
        interface Factory {
            Application create(@BindsInstance List<URI> endpoints);
        }
    }

    @Test
    void greeter_readsTheGreetingFromEtcd() {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Application application = DaggerExampleTest_Application.factory().create(cluster.endpoints());
            try (EtcdClient etcd = application.etcd()) {
                etcd.kv().put("greeting", "Good morning");

                assertThat(application.greeter().greet("world")).isEqualTo("Good morning, world");
            }
        }
    }
}
