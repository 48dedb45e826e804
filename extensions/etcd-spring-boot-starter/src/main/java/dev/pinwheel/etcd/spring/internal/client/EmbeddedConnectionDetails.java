package dev.pinwheel.etcd.spring.internal.client;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spring.EtcdConnectionDetails;
import java.net.URI;
import java.util.List;
import org.apache.commons.logging.LogFactory;

/** Owns one embedded cluster per application context, so that cached test contexts do not share keys or elections. */
final class EmbeddedConnectionDetails implements EtcdConnectionDetails, AutoCloseable {
    private final EmbeddedEtcd cluster = EmbeddedEtcd.start(1);

    EmbeddedConnectionDetails() {
        LogFactory.getLog(getClass())
                .info("embedded etcd is listening on " + endpoints().get(0) + ". Its data will be lost when"
                        + " the application stops");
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
