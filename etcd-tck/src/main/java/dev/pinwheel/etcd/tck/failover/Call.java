package dev.pinwheel.etcd.tck.failover;

import dev.pinwheel.etcd.tck.failover.Step.Operation;

/** One call. Its key or value is unique, so that the checks can identify its effect. */
record Call(int number, Operation operation) {
    String ownKey() {
        return "/own-" + number;
    }

    String value() {
        return "of-call-" + number;
    }
}
