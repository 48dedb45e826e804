package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.v3.EtcdClient;

/**
 * A bean that sets options on the starter's client. Customizers run after the properties are applied, sorted by
 * {@code @Order} or {@code Ordered}.
 *
 * <p>They do not apply to {@code spring.config.import}, which is read before any bean exists. However, the starter
 * later watches the imported keys through its client, so a customizer must not point that client at another cluster or
 * give it a namespace.
 */
@FunctionalInterface
public interface EtcdClientBuilderCustomizer {
    /** Changes the builder before the starter builds the client. */
    void customize(EtcdClient.Builder builder);
}
