package dev.pinwheel.etcd.dagger;

import dev.pinwheel.etcd.v3.EtcdClient;

/** Sets options of the client, such as its endpoints. Dagger's sets have no order, so set each option only once. */
@FunctionalInterface
public interface EtcdCustomizer {
    /** Changes the builder before {@link EtcdModule} builds the client. */
    void customize(EtcdClient.Builder builder);
}
