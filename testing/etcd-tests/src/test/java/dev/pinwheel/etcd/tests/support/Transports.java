package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.List;
import java.util.ServiceLoader;

/** Selects among the transports on the test class path. A real application normally has only one. */
public final class Transports {
    public static final List<String> ALL = List.of("apache", "okhttp", "jetty");

    /** Whether matrix tests run every combination. This is true in builds that include the {@code full} tag. */
    public static final boolean EVERY_COMBINATION =
            !System.getProperty("excludedGroups", "full").contains("full");

    /** The transports to test: all of them in builds that include the {@code full} tag, otherwise only Jetty. */
    public static final List<String> SELECTED = EVERY_COMBINATION ? ALL : List.of("jetty");

    private Transports() {}

    public static TransportFactory named(String name) {
        return ServiceLoader.load(TransportFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(factory -> factory.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a builder with long timeouts and no health probes, for tests that do not test timing. */
    public static EtcdV2Client.Builder client() {
        return Timeouts.steady(clientWithDefaultTimes());
    }

    /** Returns a builder that uses Jetty, or the transport named by {@code -Dtransport}. */
    public static EtcdV2Client.Builder clientWithDefaultTimes() {
        return EtcdV2Client.builder().transport(System.getProperty("transport", "jetty"));
    }
}
