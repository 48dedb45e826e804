package dev.pinwheel.etcd.dagger;

import dev.pinwheel.etcd.v2.EtcdV2Client;

/** Configures the v2 client, for example its endpoints. Dagger's sets have no order, so set each option only once. */
@FunctionalInterface
public interface EtcdV2Customizer {
    /** Changes the builder before {@link EtcdV2Module} builds the client. */
    void customize(EtcdV2Client.Builder builder);
}
