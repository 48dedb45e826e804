package dev.pinwheel.etcd.spring.internal.discovery;

import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An instance of a service.
 *
 * @param id the part of the key after the name of the service
 * @param host has brackets if it is an IPv6 address, as in a URL
 */
record Instance(String service, String id, String host, int port, Map<String, String> metadata)
        implements ServiceInstance {
    /** The metadata key whose value is "true" if the instance requires TLS. */
    static final String SECURE = "secure";

    Instance {
        metadata = Map.copyOf(metadata);
    }

    static boolean isPort(int port) {
        return port >= 1 && port <= 65_535;
    }

    String address() {
        return host + ":" + port;
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getInstanceId() {
        return id;
    }

    @Override
    public String getHost() {
        return host;
    }

    @Override
    public int getPort() {
        return port;
    }

    @Override
    public boolean isSecure() {
        return Boolean.parseBoolean(metadata.get(SECURE));
    }

    @Override
    public URI getUri() {
        return URI.create((isSecure() ? "https://" : "http://") + address());
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    /** Omits the metadata, which may contain secrets. */
    @Override
    public String toString() {
        return service + " at " + address();
    }
}
