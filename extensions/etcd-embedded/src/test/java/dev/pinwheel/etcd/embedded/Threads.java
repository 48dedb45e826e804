package dev.pinwheel.etcd.embedded;

import java.util.List;

/** Finds the threads of embedded clusters. */
final class Threads {

    private Threads() {}

    static List<Thread> ofClusters() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("embedded-etcd-"))
                .toList();
    }
}
