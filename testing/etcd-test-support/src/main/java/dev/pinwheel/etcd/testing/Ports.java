package dev.pinwheel.etcd.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Ports for programs that cannot choose a free port themselves. */
public final class Ports {
    private static final int MIN_PORT = 10_000;
    private static final int MAX_PORT = 19_999;
    private static final int MAX_TRIES = 1_000;

    private Ports() {}

    /**
     * Returns free loopback ports. They are below both the ephemeral range and the range that {@code bin/real-etcd}
     * uses, so they stay free while a server starts or restarts.
     */
    public static List<Integer> free(int count) {
        List<Integer> ports = ThreadLocalRandom.current()
                .ints(MAX_TRIES, MIN_PORT, MAX_PORT + 1)
                .distinct()
                .filter(Ports::isFree)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new IllegalStateException("no port from " + MIN_PORT + " to " + MAX_PORT + " is free on loopback");
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
