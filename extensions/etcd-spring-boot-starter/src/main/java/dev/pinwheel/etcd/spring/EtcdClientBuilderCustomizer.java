package dev.pinwheel.etcd.spring;

import dev.pinwheel.etcd.v3.EtcdClient;

/** A bean that sets options of the starter's client. Customizers run in their order, after the properties. */
@FunctionalInterface
public interface EtcdClientBuilderCustomizer {
    /** Changes the builder before the starter builds the client. */
    void customize(EtcdClient.Builder builder);
}
