package dev.pinwheel.etcd.spi;

import java.util.Set;

/**
 * Creates the transports of one HTTP stack. Thread-safe.
 *
 * <p>{@link java.util.ServiceLoader} finds the implementation, which therefore needs a public no-argument constructor.
 */
public interface TransportFactory {

    /** Returns the name by which users choose this HTTP stack: a short lower-case word, such as "jetty". */
    String name();

    /** Returns the optional features that this factory's transports support. */
    Set<Capability> capabilities();

    /**
     * Creates a transport, without any network I/O. Closing it must not affect other transports.
     *
     * @throws UnsupportedOptionException if the HTTP stack cannot apply an option. A factory never ignores an option
     */
    Transport create(TransportConfig config);
}
