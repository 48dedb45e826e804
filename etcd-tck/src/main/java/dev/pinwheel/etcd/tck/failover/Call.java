package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.tck.failover.Step.Operation;

/** One call. Each has a key or a value of its own, so that the checks can tell its effect from that of the others. */
record Call(int number, Operation operation) {
    String ownKey() {
        return "/own-" + number;
    }

    String value() {
        return "of-call-" + number;
    }
}
