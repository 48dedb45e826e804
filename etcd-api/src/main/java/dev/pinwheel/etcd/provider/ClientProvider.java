package dev.pinwheel.etcd.provider;

import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.ServiceLoader;

/** Connects the API to the engine, which implements this. Found by {@link ServiceLoader}. */
public interface ClientProvider {

    /**
     * Finds the engine.
     *
     * @throws IllegalStateException if it is not on the path; the message names its artifact, and the transports that
     *     bring it along
     */
    static ClientProvider load() {
        return ServiceLoader.load(ClientProvider.class, ClientProvider.class.getClassLoader())
                .findFirst()
                .or(() -> ServiceLoader.load(ClientProvider.class).findFirst())
                .orElseThrow(() -> new IllegalStateException(
                        "etcd-core is not on the path; declare one of dev.pinwheel.etcd:etcd-transport-jdk,"
                                + " etcd-transport-apache, etcd-transport-okhttp and etcd-transport-jetty,"
                                + " which brings it along, or dev.pinwheel.etcd:etcd-core beside a transport of your own;"
                                + " in a fat jar, merge the files in META-INF/services"));
    }

    /** Returns a new builder for the v2 API with default options. */
    EtcdV2Client.Builder newV2Builder();

    /** Returns a new builder for the v3 API with default options. */
    EtcdClient.Builder newV3Builder();
}
