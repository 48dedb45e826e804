package dev.pinwheel.etcd.tck.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** The forms in which a URI can name a server on loopback. */
public enum Host {
    IPV4("127.0.0.1"),
    NAME("localhost"),
    IPV6("[::1]");

    private final String inUri;

    Host(String inUri) {
        this.inUri = inUri;
    }

    /** Returns whether a server can listen there. Many containers have no IPv6. */
    public boolean isAvailable() {
        try (ServerSocket probe = new ServerSocket(0, 1, address())) {
            return probe.isBound();
        } catch (IOException unavailable) {
            return false;
        }
    }

    InetAddress address() throws IOException {
        return this == IPV6 ? InetAddress.getByName(inUri) : InetAddress.getLoopbackAddress();
    }

    String authority(int port) {
        return inUri + ":" + port;
    }

    /** Returns a Host header in the spelling of the suite's URIs, because a stack may write an address in full. */
    public static String normalized(String header) {
        return header.replace("[0:0:0:0:0:0:0:1]", IPV6.inUri);
    }
}
