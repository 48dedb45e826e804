package dev.pinwheel.etcd.spring.internal.discovery;

import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;

/**
 * An immutable instance of a service. Extends {@link DefaultServiceInstance}, because the load balancer ignores
 * {@code health-check.port} for other types. The setters throw, because all lookups share the instance.
 */
final class Instance extends DefaultServiceInstance {
    /** The metadata key whose value is "true" if the instance requires TLS. */
    static final String SECURE = "secure";

    // These repeat serviceId and instanceId, because applications expose instances as JSON under both names.
    private final String service;
    private final String id;

    /**
     * Creates an instance with a copy of the metadata.
     *
     * @param id the part of the key after the name of the service
     * @param host has brackets if it is an IPv6 address, as in a URL
     */
    Instance(String service, String id, String host, int port, Map<String, String> metadata) {
        super(id, service, host, port, Boolean.parseBoolean(metadata.get(SECURE)), Map.copyOf(metadata));
        this.service = service;
        this.id = id;
    }

    static boolean isPort(int port) {
        return port >= 1 && port <= 65_535;
    }

    public String getService() {
        return service;
    }

    public String getId() {
        return id;
    }

    String address() {
        return getHost() + ":" + getPort();
    }

    @Override
    public void setServiceId(String serviceId) {
        throw immutable();
    }

    @Override
    public void setInstanceId(String instanceId) {
        throw immutable();
    }

    @Override
    public void setHost(String host) {
        throw immutable();
    }

    @Override
    public void setPort(int port) {
        throw immutable();
    }

    @Override
    public void setSecure(boolean secure) {
        throw immutable();
    }

    @Override
    public void setUri(URI uri) {
        throw immutable();
    }

    private static UnsupportedOperationException immutable() {
        return new UnsupportedOperationException(
                "an instance from etcd is immutable; copy it to a new DefaultServiceInstance");
    }

    /** Omits the metadata, which may contain secrets. */
    @Override
    public String toString() {
        return service + " at " + address();
    }
}
