package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.v3.EtcdClient;

/**
 * A bean that sets options of the starter's client. Customizers run in their order, after the properties.
 *
 * <p>They do not apply to an import of configuration, which runs before any bean exists. But the import's watch later
 * shares the starter's client, so a customizer must not point that client at another cluster, or give it a namespace.
 */
@FunctionalInterface
public interface EtcdClientBuilderCustomizer {
    /** Changes the builder before the starter builds the client. */
    void customize(EtcdClient.Builder builder);
}
