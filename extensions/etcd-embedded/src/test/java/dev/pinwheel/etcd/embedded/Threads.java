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

    /** Returns any threads that have the default thread names of the JDK's built-in HTTP server. */
    static List<Thread> withoutOurName() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("HTTP-Dispatcher")
                        || thread.getName().startsWith("idle-timeout-task"))
                .toList();
    }
}
