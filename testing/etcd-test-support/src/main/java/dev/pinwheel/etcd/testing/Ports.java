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
     * Returns free ports of the loopback address. They lie below the ports that the system gives to other sockets, and
     * below those of {@code bin/real-etcd}. So they stay free while their program starts or restarts.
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
