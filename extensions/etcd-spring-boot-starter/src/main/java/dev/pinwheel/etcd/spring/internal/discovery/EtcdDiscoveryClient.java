package dev.pinwheel.etcd.spring.internal.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Serves lookups from memory. Lookups only block until the first attempt to read etcd ends, at most for the client's
 * deadline.
 */
final class EtcdDiscoveryClient implements DiscoveryClient {
    /** Sorts after other registries, so that they take precedence for the service names they know. */
    static final int ORDER = DEFAULT_ORDER + 1;

    private final ServiceDirectory directory;

    EtcdDiscoveryClient(ServiceDirectory directory) {
        this.directory = directory;
    }

    @Override
    public String description() {
        return "etcd";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        directory.firstRead().join();
        return directory.instances(serviceId);
    }

    @Override
    public List<String> getServices() {
        directory.firstRead().join();
        return directory.names();
    }

    @Override
    public int getOrder() {
        return ORDER;
    }
}
