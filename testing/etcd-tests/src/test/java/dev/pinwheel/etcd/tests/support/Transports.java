package dev.pinwheel.etcd.tests.support;

import dev.pinwheel.etcd.spi.TransportFactory;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import java.util.List;
import java.util.ServiceLoader;

/** The transports on the class path of these tests. An application has one. */
public final class Transports {
    public static final List<String> ALL = List.of("apache", "okhttp", "jetty");

    /** Whether to test every combination of a matrix: only if the tag {@code full} is not excluded. */
    public static final boolean EVERY_COMBINATION =
            !System.getProperty("excludedGroups", "full").contains("full");

    /** One transport, or all if the tag {@code full} is not excluded. */
    public static final List<String> SELECTED = EVERY_COMBINATION ? ALL : List.of("jetty");

    private Transports() {}

    public static TransportFactory named(String name) {
        return ServiceLoader.load(TransportFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(factory -> factory.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a builder for tests that are not about time: see {@link Timeouts#steady}. */
    public static EtcdV2Client.Builder client() {
        return Timeouts.steady(clientWithDefaultTimes());
    }

    /** Returns a builder with the transport in the system property {@code transport}; Jetty by default. */
    public static EtcdV2Client.Builder clientWithDefaultTimes() {
        return EtcdV2Client.builder().transport(System.getProperty("transport", "jetty"));
    }
}
