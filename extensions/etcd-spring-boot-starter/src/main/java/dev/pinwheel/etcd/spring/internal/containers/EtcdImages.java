package dev.pinwheel.etcd.spring.internal.containers;

import java.util.List;

/** The image names and client port of etcd containers. */
final class EtcdImages {
    /** Boot compares these names without the registry and the tag. */
    static final List<String> NAMES = List.of("etcd", "coreos/etcd", "etcd-development/etcd");

    static final int CLIENT_PORT = 2379;

    private EtcdImages() {}

    static List<String> endpoints(String host, int port) {
        boolean needsBrackets = host.contains(":") && !host.startsWith("[");
        return List.of((needsBrackets ? "[" + host + "]" : host) + ":" + port);
    }
}
