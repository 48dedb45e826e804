package dev.pinwheel.etcd.internal.engine;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.ThreadFactory;

/**
 * How a client looks names up.
 *
 * @param threads makes a thread for each lookup, because lookups block
 */
public record NameService(Resolver resolver, ThreadFactory threads) {

    /** Finds the addresses of a name. */
    @FunctionalInterface
    public interface Resolver {
        /** Returns the addresses, those of the preferred IP version first. */
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }
}
