package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import java.net.URI;
import java.util.List;
import org.apache.commons.logging.LogFactory;

/** Owns the cluster of one application context, so that cached contexts of tests share no keys and no elections. */
final class EmbeddedConnectionDetails implements EtcdConnectionDetails, AutoCloseable {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    EmbeddedConnectionDetails() {
        LogFactory.getLog(getClass())
                .info("the embedded etcd listens at " + endpoints().get(0) + "; its keys end with the application");
    }

    @Override
    public List<String> endpoints() {
        return cluster.endpoints().stream().map(URI::toString).toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
