package dev.pinwheel.etcd.tests.simulation;

import java.util.List;

/** Calls that change the endpoints. */
final class ClusterUsages {

    private ClusterUsages() {}

    static List<Usage> all() {
        return List.of(Usage.other(
                "sync", actor -> actor.call("sync", 2, () -> actor.etcd().sync())));
    }
}
